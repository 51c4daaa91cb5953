import { formatJson } from '../../../src/history/json.js';
import type { History, Operation } from '../../../src/history/operation.js';
import { isReadStep, keyOfStep, stepsOf } from '../../../src/history/steps.js';

type State = ReadonlyMap<string, readonly string[]>;

/** Runs a transaction on a state. Returns the next state, or undefined if a read does not match the state. */
function run({ output }: Operation, state: State): State | undefined {
  const next = new Map(state);
  for (const step of stepsOf(output)) {
    const key = keyOfStep(step);
    const held = next.get(key) ?? [];
    const value = formatJson(step[2]);
    if (isReadStep(step)) {
      if (value !== `[${held.join()}]`) return undefined;
    } else if (step[0] === 'append') next.set(key, [...held, value]);
    else if (step[0] === 'add') next.set(key, [...held, value].sort());
    // A successful delete must have found its row.
    else if (!held.includes(value)) return undefined;
    else
      next.set(
        key,
        held.filter((row) => row !== value),
      );
  }
  return next;
}

/** Applies a transaction's changes to a state, and returns the sets that it changed. */
const changesOf = ({ output }: Operation, state: State): State | undefined =>
  run({ output: stepsOf(output).filter((step) => !isReadStep(step)) } as unknown as Operation, state);

const committed = ({ operations }: History): readonly Operation[] =>
  operations.filter(({ type }) => type === 'ok');

/** Returns whether some serial order explains the transactions. With `inTime`, the order must respect real time. */
export function isSerializable(history: History, inTime = false): boolean {
  const search = (left: readonly Operation[], state: State): boolean =>
    left.length === 0 ||
    left.some((txn) => {
      const others = left.filter((other) => other !== txn);
      if (inTime && others.some(({ completedIndex }) => completedIndex < txn.index)) return false;
      const next = run(txn, state);
      return next !== undefined && search(others, next);
    });
  return search(committed(history), new Map());
}

/** Returns whether some order of snapshots and commits explains the transactions under first-committer-wins. */
export function hasSnapshots(history: History): boolean {
  interface Open {
    readonly txn: Operation;
    readonly after: State;
    readonly from: State;
  }
  const search = (left: readonly Operation[], open: readonly Open[], state: State): boolean => {
    if (left.length === 0 && open.length === 0) return true;
    const begins = left.some((txn) => {
      const after = run(txn, state);
      if (!after) return false;
      const rest = left.filter((other) => other !== txn);
      return search(rest, [...open, { txn, after, from: state }], state);
    });
    if (begins) return true;
    return open.some((ending) => {
      const changed = [...ending.after.keys()].filter(
        (key) => ending.after.get(key) !== ending.from.get(key),
      );
      const isOfSets = stepsOf(ending.txn.output).some(([name]) => name === 'add' || name === 'remove');
      // The first committer wins, except that changes to different rows do not conflict.
      if (!isOfSets && changed.some((key) => state.get(key) !== ending.from.get(key))) return false;
      const next = new Map(state);
      for (const key of changed) next.set(key, ending.after.get(key) as readonly string[]);
      const after = isOfSets ? changesOf(ending.txn, state) : next;
      if (!after) return false;
      return search(
        left,
        open.filter((other) => other !== ending),
        after,
      );
    });
  };
  return search(committed(history), [], new Map());
}
