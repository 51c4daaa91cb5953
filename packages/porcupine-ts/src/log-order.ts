import { againstTime } from './forced-order.js';
import type { Decision, Scalar } from './model.js';
import type { AppendLogInput } from './inputs.js';
import type { TimedOperation } from './operation.js';

const METHOD = 'log-order';

type Operation<Value> = TimedOperation<AppendLogInput<Value>, readonly Value[] | number | null>;

const violated = (...conflict: number[]): Decision => ({
  linearizable: false,
  method: METHOD,
  conflict: conflict.filter((at) => at >= 0),
});

/**
 * Decides a log whose entries are unique. The longest read orders them, every other read must be a prefix of it, and
 * that order is then compared with time. Except for sorting, this is linear in the length of the reads.
 *
 * Returns undefined if a value is appended twice, if a read does not begin with the first entry, or if appends that no
 * read showed answered positions with gaps between them.
 */
export function decideLogOrder<Value extends Scalar>(
  operations: readonly Operation<Value>[],
): Decision | undefined {
  const appends = new Map<Value, number>();
  let longest = -1;
  let log: readonly Value[] = [];
  for (const [index, { input, output, outcome }] of operations.entries()) {
    if (input.f === 'append') {
      if (appends.has(input.value)) return undefined;
      appends.set(input.value, index);
    } else if (outcome === 'ok') {
      if (input.from !== undefined && input.from !== 0) return undefined;
      const read = output as readonly Value[];
      if (longest >= 0 && read.length <= log.length) continue;
      [longest, log] = [index, read];
    }
  }
  const ranks = new Int32Array(operations.length).fill(-1);
  for (const [position, value] of log.entries()) {
    const index = appends.get(value);
    if (index === undefined || (ranks[index] as number) >= 0) return violated(longest);
    ranks[index] = 2 * position + 1;
  }
  for (const [index, { input, output, outcome }] of operations.entries()) {
    if (input.f === 'append' || outcome !== 'ok') continue;
    const read = output as readonly Value[];
    if (read.some((value, position) => value !== log[position])) return violated(index, longest);
    ranks[index] = 2 * read.length;
  }
  const misplaced = appendAtOtherPosition(operations, ranks);
  if (misplaced >= 0) return violated(misplaced, longest);
  if (!rankUnread(operations, log.length, ranks)) return undefined;
  const conflict = againstTime(operations, ranks);
  return conflict ? violated(...conflict) : { linearizable: true, method: METHOD };
}

/**
 * Returns an append that answered a different position from the one at which its entry was read; -1 if there is none.
 */
function appendAtOtherPosition(operations: readonly Operation<unknown>[], ranks: Int32Array): number {
  return operations.findIndex(
    ({ input, output, outcome }, index) =>
      input.f === 'append' &&
      outcome === 'ok' &&
      typeof output === 'number' &&
      (ranks[index] as number) >= 0 &&
      2 * output + 1 !== ranks[index],
  );
}

/**
 * Ranks the appends that certainly took effect but that no read showed, after all others: by the positions that they
 * answered, or all equal if they answered none. Returns false if that does not order them.
 */
function rankUnread(operations: readonly Operation<unknown>[], read: number, ranks: Int32Array): boolean {
  const unread = [...operations.keys()].filter((index) => {
    const { input, outcome } = operations[index] as Operation<unknown>;
    return input.f === 'append' && outcome === 'ok' && (ranks[index] as number) < 0;
  });
  const answers = unread.map((index) => (operations[index] as Operation<unknown>).output);
  const positions = answers.filter((answer) => typeof answer === 'number').sort((a, b) => a - b);
  const hasGaps =
    positions.length < unread.length || positions.some((position, index) => position !== read + index);
  if (positions.length > 0 && hasGaps) return false;
  for (const [place, index] of unread.entries()) {
    const answer = answers[place];
    ranks[index] = 2 * (typeof answer === 'number' ? answer : read) + 1;
  }
  return true;
}
