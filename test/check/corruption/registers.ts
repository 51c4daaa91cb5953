import type { Value } from '../../../src/history/event.js';
import {
  type Corruption,
  type DataType,
  finalSteps,
  GARBAGE,
  isOk,
  NODES,
  type Position,
  type Step,
  successful,
  withFinals,
} from './corruption.js';

const KEYS = ['x', 'y'];

const causal = ['causal-consistency', 'causal-memory', 'causal-convergence', 'sequential-consistency'];
const realTime = ['linearizability', 'regular-register', 'safe-register', 'bounded-staleness'];
const session = ['read-your-writes', 'user-read-your-writes', 'monotonic-reads'];
const everyRead = [...realTime, ...session, 'integrity', 'consistent-prefix'];
const everyValue = [...everyRead, ...causal, 'pram', 'monotonic-writes', 'writes-follow-reads'];

const writesOf = (steps: readonly Step[], key: string | undefined): readonly Step[] =>
  successful(steps, 'write').filter((step) => step.key === key);

/** Returns the value that a write replaced. */
function replacedBy(write: Step, { all }: Position): Value {
  const writes = writesOf(all, write.key);
  return writes[writes.indexOf(write) - 1]?.value ?? null;
}

/** Returns the write of the value that a read returned. */
const sourceOf = (read: Step, { all }: Position): Step | undefined =>
  writesOf(all, read.key).find(({ value }) => value === read.value);

/** A corruption of single-key reads: `wrongValue` returns what the read returns instead, or undefined. */
const ofRead = (
  name: Corruption['name'],
  violates: readonly string[],
  wrongValue: (read: Step, position: Position) => Value | undefined,
): Corruption => ({
  name,
  violates,
  apply(step, position) {
    const value = step.f === 'read' && !step.final ? wrongValue(step, position) : undefined;
    return value === undefined ? undefined : position.returning(value);
  },
});

/** A corruption of the final state of `x` on some nodes, applied once, at the last write of `x`. */
const ofFinalState = (
  name: Corruption['name'],
  violates: readonly string[],
  nodes: readonly string[],
  wrongValue: (write: Step, position: Position) => Value,
): Corruption => ({
  name,
  violates,
  apply(step, position) {
    if (step !== writesOf(position.all, 'x').at(-1)) return undefined;
    const value = wrongValue(step, position);
    return withFinals(position.all, (final) => {
      if (!nodes.includes(final.node ?? '') || final.key === 'y') return final.value;
      return final.f === 'read' ? value : { ...(final.value as object), x: { value } };
    });
  },
});

/**
 * Appends a scenario to the history, before its final phase. The operations use fresh keys and processes, so that
 * nothing else in the history contradicts them.
 */
const scenario = (
  name: Corruption['name'],
  violates: readonly string[],
  steps: readonly Step[],
): Corruption => ({
  name,
  violates,
  apply: (step, { before, after }) =>
    step.final && !before.at(-1)?.final ? [...before, ...steps, step, ...after] : undefined,
});
const write = (process: number, key: string, value: number): Step => ({ process, f: 'write', key, value });
const read = (process: number, key: string, value: Value): Step => ({ process, f: 'read', key, value });

/** Read/write registers with unique values. Some writes fail. */
export const registers: DataType = {
  name: 'register',
  generate(random) {
    const state: Record<string, Value> = { x: null, y: null };
    const steps = Array.from({ length: 60 }, (_, index): Step => {
      const process = random(3);
      const [key = 'x', node = 'n1'] = [KEYS[random(2)], NODES[process]];
      const choice = random(10);
      if (choice < 4) return { ...read(process, key, state[key] ?? null), node };
      if (choice < 6) return { process, f: 'multi-read', value: { ...state }, node };
      if (choice < 7) return { ...write(process, key, index + 1), type: 'fail', node };
      return { ...write(process, key, (state[key] = index + 1)), node };
    });
    const ofUsers = steps.map((step) => ({ ...step, user: step.process === 0 ? 'ada' : 'bob' }));
    const held = Object.fromEntries(KEYS.map((key) => [key, { value: state[key] ?? null }]));
    return [
      ...ofUsers,
      ...finalSteps('inspect', held),
      ...KEYS.flatMap((key) => finalSteps('read', state[key] ?? null, key)),
    ];
  },
  corruptions: [
    ofRead('invent: a read returns a value that was never written', everyValue, () => GARBAGE),
    ofRead(
      'invent: a read returns the value of a failed write',
      everyValue,
      ({ key }, { before }) => before.findLast((step) => step.key === key && !isOk(step))?.value,
    ),
    ofRead(
      'invent: a read returns the value of another key',
      everyValue,
      ({ key }, { before }) => writesOf(before, key === 'x' ? 'y' : 'x').at(-1)?.value,
    ),
    ofRead(
      'reorder: a read returns a value that is written later',
      everyRead,
      ({ key }, { after }) => writesOf(after, key)[0]?.value,
    ),
    ofRead('delay: a read misses the latest write', realTime, (step, position) => {
      const source = sourceOf(step, position);
      return source && replacedBy(source, position);
    }),
    ofRead(
      'delay: a read misses its own write',
      ['read-your-writes', 'user-read-your-writes'],
      (step, position) => {
        const source = sourceOf(step, position);
        return source?.process === step.process ? replacedBy(source, position) : undefined;
      },
    ),
    ofRead('drop: a read finds nothing after its own write', [...causal, 'pram'], (step, position) =>
      sourceOf(step, position)?.process === step.process ? null : undefined,
    ),
    ofRead('duplicate: an overwritten value returns in a session', ['monotonic-reads'], (step, position) => {
      const source = sourceOf(step, position);
      const wasRead = position.before.some(
        ({ f, process, value }) => f === 'read' && process === step.process && value === step.value,
      );
      return source && wasRead ? replacedBy(source, position) : undefined;
    }),
    {
      name: 'delay: a read of both keys sees a write without the one before it',
      violates: ['consistent-prefix'],
      apply(step, position) {
        const [earlier, later] = successful(position.before, 'write').slice(-2);
        if (step.f !== 'multi-read' || !earlier || !later || earlier.key === later.key) return undefined;
        return position.returning({
          ...(step.value as object),
          [earlier.key ?? '']: replacedBy(earlier, position),
        });
      },
    },
    scenario(
      'reorder: the writes of a session become visible in reverse',
      ['monotonic-writes', 'pram', ...causal],
      [write(7, 'a', 1), write(7, 'b', 1), read(8, 'b', 1), read(8, 'a', null)],
    ),
    scenario(
      'reorder: a write becomes visible before what its session had read',
      ['writes-follow-reads', ...causal],
      [write(7, 'a', 1), read(8, 'a', 1), write(8, 'b', 1), read(9, 'b', 1), read(9, 'a', null)],
    ),
    ofFinalState('drop: every node loses the last write', ['durability', 'write-quorum'], NODES, replacedBy),
    ofFinalState('drop: every node loses the key', ['durability', 'write-quorum'], NODES, () => null),
    ofFinalState(
      'delay: two nodes never get the last write',
      ['convergence', 'write-quorum'],
      ['n1', 'n3'],
      replacedBy,
    ),
    ofFinalState(
      'invent: every node ends with a value that was never written',
      ['durability', 'write-quorum', 'convergence', 'integrity'],
      NODES,
      () => GARBAGE,
    ),
    ofFinalState(
      'invent: two nodes end with a value that was never written',
      ['write-quorum', 'convergence', 'integrity'],
      ['n2', 'n3'],
      () => GARBAGE,
    ),
  ],
};
