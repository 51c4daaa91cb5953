// The model of a key-value store, as in Porcupine's tests.

import { jsonText, outputText } from '../core/format.js';
import type { Model, Operations, TimedOperation } from '../core/model.js';
import type { KeyValueInput, KeyValueOutput, RegisterInput } from './inputs.js';
import { decideAppends } from './key-value-appends.js';
import { register } from './register.js';

/**
 * Returns a model of a key-value store of strings.
 * @param missing the value of a missing key
 */
export function keyValue(missing: string | null = null): Model<string | null, KeyValueInput, KeyValueOutput> {
  const single = register<string | null>(missing);
  return {
    name: 'key-value',
    init: () => missing,
    step: (state, input, output) =>
      input.f === 'append'
        ? [(state ?? '') + input.value]
        : single.step(state, registerInput(input, missing), output),
    partition: ({ key }) => key,
    readOnly: ({ f }, output) => f === 'get' || (f === 'cas' && output === false),
    overwrites: ({ f }) => f === 'put' || f === 'delete',
    decide(operations) {
      const onRegister = asRegister(operations, missing);
      return onRegister ? single.decide?.(onRegister) : decideAppends(operations, missing);
    },
    refute(operations) {
      const onRegister = asRegister(operations, missing);
      return onRegister ? single.refute?.(onRegister) : impossibleText(operations, missing);
    },
    unobserved(operations) {
      const onRegister = asRegister(operations, missing);
      return (onRegister && single.unobserved?.(onRegister)) ?? [];
    },
    describeOperation(input, output) {
      const result = outputText(output, jsonText);
      switch (input.f) {
        case 'get':
          return `${input.key}: get → ${result}`;
        case 'put':
        case 'append':
          return `${input.key}: ${input.f} ${jsonText(input.value)}`;
        case 'delete':
          return `${input.key}: delete`;
        case 'cas':
          return `${input.key}: cas ${jsonText(input.expected)} → ${jsonText(input.value)}: ${result}`;
      }
    },
    describeState: (state) => jsonText(state),
  };
}

/** Converts an input to that of a register. A delete writes the value of a missing key. */
function registerInput(input: KeyValueInput, missing: string | null): RegisterInput<string | null> {
  if (input.f === 'cas') return { f: 'cas', expected: input.expected, value: input.value };
  return input.f === 'get' ? { f: 'read' } : { f: 'write', value: input.f === 'put' ? input.value : missing };
}

/** Converts operations to those of a register, or returns undefined if there are appends. */
function asRegister(
  operations: Operations<KeyValueInput, KeyValueOutput>,
  missing: string | null,
): Operations<RegisterInput<string | null>, KeyValueOutput> | undefined {
  if (operations.some(({ input }) => input.f === 'append')) return undefined;
  return operations.map(({ input, output, call, return: end, outcome }) => {
    return { input: registerInput(input, missing), output, call, return: end, outcome };
  });
}

/** Maximum number of string positions to examine. Anything beyond is left to the search. */
const MAX_POSITIONS = 200_000;

/**
 * Finds an operation that observed a string which is not a put value (or nothing) followed by values that could have
 * been appended by then. Finding none proves nothing.
 */
function impossibleText(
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
  let positions = 0;
  const isPossible = (text: string, deadline: number): boolean => {
    const reached = new Uint8Array(text.length + 1);
    for (const [put, since] of puts) {
      const prefix = String(put ?? '');
      if (since <= deadline && text.startsWith(prefix)) reached[prefix.length] = 1;
    }
    for (let i = 0; i < text.length; i++) {
      if (!reached[i]) continue;
      for (const length of lengths) {
        if ((appends.get(text.slice(i, i + length)) ?? Infinity) <= deadline) reached[i + length] = 1;
      }
    }
    positions += text.length * (1 + lengths.length);
    return reached[text.length] === 1;
  };
  for (const [index, { input, output, outcome, return: end }] of operations.entries()) {
    if (outcome !== 'ok') continue;
    const observed =
      input.f === 'get' ? output : input.f === 'cas' && output === true ? input.expected : undefined;
    if (observed === undefined || (puts.get(observed) ?? Infinity) <= (end as number)) continue;
    if (typeof observed !== 'string' || !isPossible(observed, end as number)) return [index];
    if (positions > MAX_POSITIONS) return undefined;
  }
  return undefined;
}
