import type { Target, Value } from 'splitbrain';
import { type Host, ReplicaError } from 'splitbrain/replica';
import { pairwise } from './objects/conflict-rules.js';
import type { MultiLeaderOptions } from './options.js';
import { startWith } from './replica.js';
import { multiLeader } from './target.js';

/** A rule for pages that were saved by two users who did not know of each other. */
export interface OwnConflictRule {
  /** Name of the store with this rule, on the command line and in reports. */
  readonly name: string;
  /**
   * Merges two saved values to one. Each leader calls it for itself, in the order in which saves arrive, and more than
   * once. The workload `wiki` saves numbers.
   */
  readonly merge: (one: Value, other: Value) => Value;
}

/**
 * Makes a multi-leader store of pages with a rule of your own for conflicts. It promises that all leaders agree in the end,
 * so a test finds out whether the rule lets them.
 * @throws TypeError if the name or the function is missing
 */
export function multiLeaderWith({ name, merge }: OwnConflictRule): Target<MultiLeaderOptions> {
  if (typeof name !== 'string' || typeof merge !== 'function') {
    throw new TypeError(
      'A conflict rule needs a name and a function: multiLeaderWith({ name: "longer-title", merge: (one, other) => … }).',
    );
  }
  const rule = pairwise('', (one, other) => merged({ name, merge }, one as Value, other as Value));
  const { module: _, presets: _presets, ...store } = multiLeader;
  return {
    ...store,
    name,
    summary: 'the multi-leader store with a conflict rule of its own',
    // Of other objects nothing would be merged by the rule.
    operations: ['open', 'save', 'inspect'],
    defaults: { workload: 'wiki' },
    bugs: [],
    claims: (options, nodeCount) => multiLeader.claims({ ...options, conflicts: 'merge' }, nodeCount, 'wiki'),
    start: (host: Host, options) => startWith(host, { ...options, conflicts: 'merge' }, rule),
  };
}

/** @throws ReplicaError if the function fails or returns nothing that can be stored */
function merged({ name, merge }: OwnConflictRule, one: Value, other: Value): Value {
  const call = `merge(${JSON.stringify(one)}, ${JSON.stringify(other)}) of ${name}`;
  let value: unknown;
  let isStorable: boolean;
  try {
    value = merge(one, other);
    isStorable = isJson(value);
  } catch (error) {
    throw new ReplicaError(`${call} failed: ${(error as Error).stack ?? String(error)}`);
  }
  if (isStorable) return value as Value;
  const got = value === undefined ? 'nothing' : Object.prototype.toString.call(value);
  throw new ReplicaError(
    `${call} must return a value that can be written as JSON, and no promise, but it returned ${got}.`,
  );
}

/** @throws TypeError if the value contains itself */
function isJson(value: unknown): value is Value {
  if (typeof value === 'number') return Number.isFinite(value);
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (JSON.stringify(value) === undefined || typeof value !== 'object') return false;
  const isPlain = Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
  return isPlain && Object.values(value).every(isJson);
}
