import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/format-json.js';
import { answeredPair, isKeyedValue } from '../../history/formats/independent-keys.js';
import type { History, Operation } from '../../history/operation.js';
import { INSPECT } from './inspection.js';

/**
 * Returns the history with keys taken from its values, if all of them can be `[key value]`, as in Jepsen's independent
 * tests. Reads that name no key, not even in their answer, are left out, because they tell nothing of any. Returns undefined if the history has other values, or keys already, or if nothing is asked of a key:
 * compare-and-sets take pairs, too.
 */
export function withIndependentKeys(history: History): History | undefined {
  const operations: Operation[] = [];
  for (const operation of history.operations) {
    const found = operation.f === INSPECT ? operation : withOwnKey(operation);
    if (found === undefined) return undefined;
    if (found !== 'without a key') operations.push(found);
  }
  return operations.some(({ f, input }) => input === null && f !== INSPECT)
    ? { ...history, operations }
    : undefined;
}

function withOwnKey(operation: Operation): Operation | 'without a key' | undefined {
  const { key, type, input } = operation;
  const output = type === 'ok' ? operation.output : null;
  if (key !== undefined) return undefined;
  const answer = isKeyedValue(output) ? output : undefined;
  if (isKeyedValue(input)) {
    const isAnswered = output === null || (answer && nameOf(answer[0]) === nameOf(input[0]));
    if (!isAnswered) return undefined;
    return { ...operation, key: nameOf(input[0]), input: input[1], output: answer?.[1] ?? null };
  }
  const pair = answeredPair(input, output);
  if (pair) return { ...operation, key: nameOf(pair[0]), input: null, output: pair[1] };
  const isIdle = type === 'fail' || ['read', 'get'].includes(operation.f);
  return input === null && output === null && isIdle ? 'without a key' : undefined;
}

const nameOf = (key: Value): string => (typeof key === 'string' ? key : formatJson(key));
