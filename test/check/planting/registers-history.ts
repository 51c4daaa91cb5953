import { stream } from '../../../src/base/random.js';
import type { Value } from '../../../src/history/event.js';
import type { GroundTruthEvent } from '../../../src/history/ground-truth.js';
import type { History } from '../../../src/history/operation.js';
import { type Draft, inspect, makeHistory } from '../make-history.js';

const NODES = ['n1', 'n2', 'n3'];
const KEYS = ['a', 'b', 'c', 'd', 'e'];
const PROCESSES = 8;
const DURATION_NS = 20e9;
const FAULT_TO = 2e9;

/** An anomaly that is planted into a history of registers, on keys that no other operation uses. */
export interface RegisterPlanting {
  /** Operations whose times are hundredths of the time from the middle of the history to its end. */
  readonly drafts: readonly Draft[];
  /** The final values of these keys, by node. If absent, replicas are not inspected. */
  readonly holds?: { readonly [node: string]: { readonly [key: string]: Value } };
  /** The ground truth, in order and without times. */
  readonly groundTruth?: readonly Omit<GroundTruthEvent, 'at'>[];
}

export interface PlantedRegisters {
  readonly history: History;
  /** Indexes of the planted operations. */
  readonly planted: ReadonlySet<number>;
  readonly groundTruth: readonly GroundTruthEvent[];
}

/**
 * Returns a 20 s history with a planted anomaly. Half of its operations overlap. All but the planted ones are
 * linearizable by construction. Eight processes read and write five keys, singly or together. During a fault in the
 * first two seconds, some writes fail or are indeterminate.
 */
export function plantedRegisters(
  operations: number,
  seed: string,
  { drafts, holds, groundTruth = [] }: RegisterPlanting,
): PlantedRegisters {
  const spacing = Math.round(DURATION_NS / operations);
  const base = sharedDrafts(operations, seed, spacing);
  const middle = DURATION_NS / 2;
  const timeOf = (hundredths: number): number => Math.round(middle + hundredths * (DURATION_NS / 200));
  const ours = drafts.map((draft): Draft => ({
    ...draft,
    process: draft.process + 10_000_000,
    invoked: timeOf(draft.invoked),
    ...(draft.ended !== undefined && { ended: timeOf(draft.ended) }),
  }));
  const end = DURATION_NS + 10 * spacing;
  const looks = holds
    ? NODES.map((node, number) =>
        inspect(node, { ...base.content, ...holds[node] }, end + number, end + 10 + number),
      )
    : [];
  const history = makeHistory(...base.drafts, ...ours, ...looks);
  const mine = new Set(ours.map(({ process }) => process));
  return {
    history: {
      ...history,
      faults: [{ id: 'partition-1', kind: 'partition', value: {}, from: 0, to: FAULT_TO }],
    },
    planted: new Set(history.operations.filter(({ process }) => mine.has(process)).map(({ index }) => index)),
    groundTruth: [...base.groundTruth, ...groundTruth.map((event, turn) => ({ ...event, at: end + turn }))],
  };
}

interface Lawful {
  readonly drafts: readonly Draft[];
  /** Value of each key at the end. */
  readonly content: { readonly [key: string]: Value };
  readonly groundTruth: readonly GroundTruthEvent[];
}

const drawn = new Map<string, Lawful>();

/** Generates the operations once for all planted anomalies, because that takes half the time of a large test. */
function sharedDrafts(operations: number, seed: string, spacing: number): Lawful {
  const name = `${operations} ${seed}`;
  const lawful = drawn.get(name) ?? lawfulDrafts(operations, seed, spacing);
  drawn.set(name, lawful);
  return lawful;
}

function lawfulDrafts(operations: number, seed: string, spacing: number): Lawful {
  const { unit } = stream(seed, 'lawful');
  const content: { [key: string]: Value } = {};
  // Each indeterminate operation starts a new session, and a client's sessions are limited.
  const unknown = Math.min(0.2, 200 / operations);
  const numbers = Array.from({ length: PROCESSES }, (_, process) => process);
  const groundTruth: GroundTruthEvent[] = [];
  const drafts = Array.from({ length: operations }, (_, turn): Draft => {
    const position = turn % PROCESSES;
    // It takes effect at its turn, and is invoked and completes up to three turns away.
    const now = turn * spacing;
    const [invoked, ended] = [
      now - Math.floor(unit() * 3 * spacing),
      now + Math.floor(unit() * 3 * spacing) + 1,
    ];
    const about = {
      process: numbers[position] as number,
      invoked: invoked + 3 * spacing,
      ended: ended + 3 * spacing,
    };
    const key = KEYS[Math.floor(unit() * KEYS.length)] as string;
    const kind = unit();
    if (kind < 0.1) {
      const values = KEYS.map((name): [string, Value] => [name, content[name] ?? null]);
      return { ...about, f: 'multi-read', value: Object.fromEntries(values) };
    }
    if (kind < 0.6) return { ...about, f: 'read', key, value: content[key] ?? null };
    const outcome = now < FAULT_TO ? unit() : 1;
    if (outcome < 0.1) return { ...about, f: 'write', key, value: turn, type: 'fail' };
    content[key] = turn;
    groundTruth.push(
      ...NODES.map((node) => ({ at: now, node, life: 1, key, version: [turn], value: turn, holds: turn })),
    );
    if (outcome > 0.1 + unknown) return { ...about, f: 'write', key, value: turn };
    numbers[position] = about.process + PROCESSES;
    return { ...about, f: 'write', key, value: turn, type: 'info' };
  });
  return { drafts, content, groundTruth };
}
