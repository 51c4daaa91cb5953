import { showName } from '../../src/base/escape.js';
import { pluralize } from '../../src/base/format.js';
import { enumerate, type Part, say, type Sentence, valuePart } from '../../src/base/sentence.js';
import { inspectionsOf } from '../../src/check/core/inspection.js';
import { pair } from '../../src/history/describe-operation.js';
import type { Value } from '../../src/history/event.js';
import { compareNames } from '../../src/history/name-order.js';
import type { History } from '../../src/history/operation.js';
import { showValue } from '../../src/history/show-value.js';

/** A final value of a key and the replicas that hold it. */
export interface Holders {
  readonly value: Value;
  readonly nodes: readonly string[];
}

/** All final values of a key; more than one where replicas differ. */
export interface HeldKey {
  readonly key: string;
  readonly held: readonly Holders[];
}

/** Final values of some keys. */
export interface HeldValues {
  /** The keys, first those on which replicas differ. */
  readonly keys: readonly HeldKey[];
  /** Number of keys that are left out. */
  readonly more: number;
}

/** Maximum number of keys that are shown, and of characters of each value. */
const MAX_KEYS = 4;
const VALUE_LENGTH = 40;

/**
 * Returns the values that replicas hold at the end, when all faults have healed and writes have ended. Long values are
 * shortened, and most keys are left out.
 */
export function heldValues({ operations }: History, mostKeys = MAX_KEYS): HeldValues {
  const looks = inspectionsOf(operations);
  const names = [...new Set(looks.flatMap(({ values }) => [...values.keys()]))].sort(compareNames);
  const keys = names.map((key) => {
    const held = new Map<string, Holders & { readonly nodes: string[] }>();
    for (const { node = '', values, elsewhere } of looks) {
      if (elsewhere.has(key)) continue;
      const value = values.get(key) ?? null;
      const text = JSON.stringify(value);
      const same = held.get(text);
      if (same) same.nodes.push(node);
      else held.set(text, { value: bounded(value), nodes: [node] });
    }
    return { key, held: [...held.values()] };
  });
  const differing = keys.filter(({ held }) => held.length > 1);
  const shown = [...differing, ...keys.filter(({ held }) => held.length === 1)].slice(0, mostKeys);
  return { keys: shown, more: keys.length - shown.length };
}

/** Returns a value, or the beginning of its text where it is long. */
function bounded(value: Value): Value {
  return JSON.stringify(value).length <= VALUE_LENGTH ? value : showValue(value, VALUE_LENGTH);
}

/**
 * Describes final values: `In the end n1 holds x=2, but n2 and n3 hold x=3; all 3 replicas hold y=4.` Returns undefined
 * where replicas hold nothing or their state is unknown.
 */
export function heldSentence({ keys, more }: HeldValues): Sentence | undefined {
  const [first] = keys;
  if (!first) return undefined;
  const replicas = first.held.reduce((sum, { nodes }) => sum + nodes.length, 0);
  const shown = (key: string, value: Value): Part => valuePart(pair(key, value, VALUE_LENGTH));
  const clauses = keys
    .filter(({ held }) => held.length > 1)
    .map(({ key, held }) =>
      joined(
        held.map(({ value, nodes }) => {
          const who = enumerate(nodes.map((node) => showName(node)));
          return say`${who} ${nodes.length === 1 ? 'holds' : 'hold'} ${shown(key, value)}`;
        }),
        ', but ',
      ),
    );
  const same = keys.flatMap(({ key, held: [all, other] }) => (all && !other ? [shown(key, all.value)] : []));
  if (same.length > 0) clauses.push(say`all ${pluralize(replicas, 'replica')} hold ${enumerate(same)}`);
  if (more > 0) clauses.push(say`${pluralize(more, 'more key')} ${more === 1 ? 'is' : 'are'} not shown`);
  return say`In the end ${joined(clauses, '; ', '; ')}.`;
}

function joined(clauses: readonly Sentence[], last: string, separator = ', '): Sentence {
  return clauses.flatMap((clause, index) =>
    index === 0 ? clause : say`${index === clauses.length - 1 ? last : separator}${clause}`,
  );
}
