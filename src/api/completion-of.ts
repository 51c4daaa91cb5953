import type { Value } from '../history/event.js';
import type { RequestResult } from './cluster.js';
import { type Body, isDefinite, isError } from './message.js';
import type { PlannedOperation } from './plan.js';
import type { Completion } from './target.js';

/** Returns the answer's `value`, or that of the operation if the answer has none. */
const valueOf = ({ value }: PlannedOperation, body: Body): Value =>
  Object.hasOwn(body, 'value') ? (body['value'] as Value) : value;

/**
 * Converts an answer to a completion. A request that no node has read certainly had no effect; the outcome of one that
 * broke off or was not answered is unknown.
 * @param resultOf returns an operation's result from the body of its answer; default: its `value`, or that of the operation
 */
export function completionOf(
  operation: PlannedOperation,
  answer: RequestResult,
  resultOf: (operation: PlannedOperation, body: Body) => Value = valueOf,
): Completion {
  const { value } = operation;
  if (answer.kind === 'refused') return { type: 'fail', value, error: { kind: 'refused' } };
  if (answer.kind !== 'reply') return { type: 'info', value, error: { kind: answer.kind } };
  const { body } = answer;
  if (!isError(body)) return { type: 'ok', value: resultOf(operation, body) };
  const type = isDefinite(body.code) ? 'fail' : 'info';
  return { type, value, error: { kind: `error-${body.code}`, text: body.text } };
}
