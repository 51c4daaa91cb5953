import type { Value } from 'splitbrain';
import { keyOfStep, type Step } from 'splitbrain/replica';

/**
 * Returns the name of the row that a step changes. Registers and lists are a row; a condition has many: `["add", "g", 3]` and
 * `["remove", "g", 3]` insert and delete the row 3 of those that fulfil the condition g.
 */
export const rowOf = (step: Step): string =>
  step[0] === 'add' || step[0] === 'remove'
    ? `${keyOfStep(step)}/${JSON.stringify(step[2])}`
    : keyOfStep(step);

/** Returns the value of a row after a step that changes it; null for a row that does not exist. */
export function changed(before: Value, [name, , value = null]: Step): Value {
  if (name === 'append') return [...((before ?? []) as readonly Value[]), value];
  return name === 'remove' ? null : value;
}
