import type { KeyValueInput, KeyValueOutput } from './inputs.js';
import type { TimedOperation } from './operation.js';

/** Maximum number of positions in texts that are examined; longer texts are left to the search. */
const MAX_PLACES = 200_000;

/**
 * Finds a text that cannot have been produced: it does not consist of a text that was put, or nothing, followed by
 * texts that appends could have added by then. Finding none proves nothing.
 *
 * @returns the position of the operation that found it
 */
export function impossibleText(
  operations: readonly TimedOperation<KeyValueInput, KeyValueOutput>[],
  missing: string | null,
): readonly number[] | undefined {
  const puts = new Map<KeyValueOutput, number>([[missing, -Infinity]]);
  const appends = new Map<KeyValueOutput, number>();
  const note = (into: Map<KeyValueOutput, number>, value: KeyValueOutput, call: number): void => {
    into.set(value, Math.min(into.get(value) ?? Infinity, call));
  };
  for (const { input, output, outcome, call } of operations) {
    if (input.f === 'append') note(appends, String(input.value), call);
    else if (input.f === 'put' || (input.f === 'cas' && !(outcome === 'ok' && output === false)))
      note(puts, input.value, call);
  }
  const lengths = [...new Set(Array.from(appends.keys(), (part) => String(part).length))];
  let places = 0;
  const isPossible = (text: string, by: number): boolean => {
    const reached = new Uint8Array(text.length + 1);
    for (const [put, since] of puts) {
      const beginning = String(put ?? '');
      if (since <= by && text.startsWith(beginning)) reached[beginning.length] = 1;
    }
    for (let i = 0; i < text.length; i++) {
      if (!reached[i]) continue;
      for (const length of lengths) {
        if ((appends.get(text.slice(i, i + length)) ?? Infinity) <= by) reached[i + length] = 1;
      }
    }
    places += text.length * (1 + lengths.length);
    return reached[text.length] === 1;
  };
  for (const [index, { input, output, outcome, return: end }] of operations.entries()) {
    if (outcome !== 'ok') continue;
    const found =
      input.f === 'get' ? output : input.f === 'cas' && output === true ? input.expected : undefined;
    if (found === undefined || (puts.get(found) ?? Infinity) <= (end as number)) continue;
    if (typeof found !== 'string' || !isPossible(found, end as number)) return [index];
    if (places > MAX_PLACES) return undefined;
  }
  return undefined;
}
