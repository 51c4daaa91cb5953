// The entry point `splitbrain/multi-leader`: the multi-leader store with a user-defined conflict rule.

import type { Target, Value } from 'splitbrain';
import { ReplicaError } from 'splitbrain/replica';
import { contextOf } from '../parts/replica-context.js';
import { pairwise } from './conflict-rules.js';
import type { MultiLeaderOptions } from './options.js';
import { Leader } from './replica.js';
import { multiLeader } from './target.js';

/** A rule that resolves concurrent saves of a page. */
export interface CustomConflictRule {
  /** Name of the resulting target, for the command line and reports. */
  readonly name: string;
  /**
   * Merges two concurrent values. Each leader calls it independently, in arrival order, and possibly more than once for
   * the same pair. The `wiki` workload saves numbers.
   */
  readonly merge: (a: Value, b: Value) => Value;
}

/**
 * Creates a multi-leader store of pages that uses your conflict rule. The store claims convergence, so testing it shows
 * whether the rule converges.
 * @throws TypeError if the name or the merge function is missing
 */
export function multiLeaderWith({ name, merge }: CustomConflictRule): Target<MultiLeaderOptions> {
  if (typeof name !== 'string' || typeof merge !== 'function') {
    throw new TypeError(
      'A conflict rule needs a name and a function: multiLeaderWith({ name: "longer-title", merge: (a, b) => … }).',
    );
  }
  const rule = pairwise((a, b) => checkedMerge({ name, merge }, a as Value, b as Value));
  const { module: _module, presets: _presets, ...store } = multiLeader;
  return {
    ...store,
    name,
    summary: 'the multi-leader store with a custom conflict rule',
    // The rule applies only to pages.
    operations: ['open', 'save', 'inspect'],
    defaults: { workload: 'wiki' },
    bugs: [],
    claims: (options, nodeCount) => multiLeader.claims({ ...options, conflicts: 'merge' }, nodeCount, 'wiki'),
    start: (host, options) => new Leader(contextOf(host, { ...options, conflicts: 'merge' }), rule),
  };
}

/** @throws ReplicaError if the merge function throws, or returns a value that cannot be stored */
function checkedMerge({ name, merge }: CustomConflictRule, a: Value, b: Value): Value {
  const call = `merge(${JSON.stringify(a)}, ${JSON.stringify(b)}) of ${name}`;
  let value: unknown;
  try {
    value = merge(a, b);
    if (isJson(value)) return value;
  } catch (error) {
    throw new ReplicaError(`${call} failed: ${(error as Error).stack ?? String(error)}`);
  }
  const actual = value === undefined ? 'nothing' : Object.prototype.toString.call(value);
  throw new ReplicaError(`${call} must synchronously return a JSON value, but it returned ${actual}.`);
}

/** @throws TypeError if the value is circular */
function isJson(value: unknown): value is Value {
  if (typeof value === 'number') return Number.isFinite(value);
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (JSON.stringify(value) === undefined || typeof value !== 'object') return false;
  const isPlain = Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
  return isPlain && Object.values(value).every(isJson);
}
