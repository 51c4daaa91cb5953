import type { OperationError, Value } from '../event.js';
import { formatJson } from '../format-json.js';

/** A short word by which programs can tell errors apart, such as `timed-out` or `not-found`. */
const KIND = /^[\w.!?*+/<>=-]{1,80}$/;

/** Converts an error of a history from another tool. It can have any form: a word, a text, `[word, text]`, a map. */
export function errorOf(error: Value): OperationError {
  if (typeof error === 'string') return KIND.test(error) ? { kind: error } : { kind: 'error', text: error };
  if (Array.isArray(error)) {
    const [kind, ...rest] = error as readonly Value[];
    if (typeof kind !== 'string' || !KIND.test(kind)) return { kind: 'error', text: formatJson(error) };
    return rest.length === 0 ? { kind } : { kind, text: rest.map(textOf).join(' ') };
  }
  if (typeof error === 'object' && error !== null) {
    const { kind, type, text, message } = error as { readonly [name: string]: Value };
    const name = [kind, type].find((word) => typeof word === 'string' && KIND.test(word));
    const said = [text, message].find((word) => typeof word === 'string');
    return {
      kind: typeof name === 'string' ? name : 'error',
      text: typeof said === 'string' ? said : formatJson(error),
    };
  }
  return { kind: 'error', text: formatJson(error) };
}

const textOf = (value: Value): string => (typeof value === 'string' ? value : formatJson(value));
