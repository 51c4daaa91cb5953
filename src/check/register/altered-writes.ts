import type { Cause } from '../../api/cause.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/format-json.js';
import type { History, Operation } from '../../history/operation.js';
import { isLogTransaction, keyOfStep, type Step, stepsOf } from '../../history/steps.js';
import { isList, scalarOf } from '../object/values.js';

const WRITES: ReadonlySet<string> = new Set(['w', 'write', 'append', 'send']);

/**
 * Returns a cause if the response of a transaction alters a requested write or omits a send. Checkers take the writes from
 * the response, so a system that changes a value and reports the changed one would otherwise pass.
 */
export function alteredWrites({ operations }: History): Cause[] {
  const altered = operations.find(altersWrite);
  if (!altered) return [];
  const [request, response] = [altered.input, altered.output].map((steps) => formatJson(steps).slice(0, 200));
  const text = `Process ${altered.process} requested ${request}, but the response has other writes: ${response}. A response must repeat the writes of its request; use null in the request for a value that is chosen later.`;
  return [{ kind: 'altered-write', valid: 'unknown', text }];
}

function altersWrite({ type, input, output }: Operation): boolean {
  if (type !== 'ok') return false;
  const isLog = isLogTransaction(input) && isLogTransaction(output);
  const comparedSteps = (value: Value): readonly Step[] =>
    stepsOf(value).filter(([name]) => !isLog || name === 'send');
  const [request, response] = [comparedSteps(input), comparedSteps(output)];
  // A transaction with conditional writes may execute other steps than it lists, but sends are unconditional.
  if (request.length !== response.length) return isLog && response.length < request.length;
  return request.some((step, position) => {
    const value = step[2] ?? null;
    const reported = response[position] as Step;
    if (value === null || !WRITES.has(step[0]) || !WRITES.has(reported[0])) return false;
    const written = reported[2] ?? null;
    // The response of a send is [offset, message].
    const message = step[0] === 'send' && isList(written) ? (written[1] ?? null) : written;
    return keyOfStep(step) !== keyOfStep(reported) || !(isSame(value, written) || isSame(value, message));
  });
}

const isSame = (a: Value, b: Value): boolean => a === b || scalarOf(a) === scalarOf(b);
