import { whoOf } from './operation-lines.js';
import type { RunData } from './run-data.js';

type TextOf = (data: RunData, at: number) => string;

const outcomes = ['ok', 'fail', 'info'];

const valueOf: TextOf = (data, at) => data.what(at).replace(/^[^ ]* /, '');

/** Fields that a search can name, as in `key:x`. */
const fields: Readonly<Record<string, TextOf>> = {
  key: (data, at) => {
    const keys = data.keys(at);
    const numbers = typeof keys === 'number' ? [keys] : keys;
    return numbers.map((key) => ` ${data.keyNames[key] ?? ''} `).join('');
  },
  value: valueOf,
  process: (data, index) => ` ${data.process[index]} `,
  client: (data, at) => `${whoOf(data, at)} `,
  node: (data, index) => ` ${data.nodes[data.node[index] as number] ?? ''} `,
  kind: (data, index) => ` ${data.kinds[data.f[index] as number] ?? ''} `,
  outcome: (data, index) => ` ${outcomes[data.type[index] as number] ?? ''} `,
  error: (data, index) => data.errors[data.error[index] as number] ?? '',
};

/** Fields that must match completely: `node:n1` does not find n10. */
const whole = new Set(['key', 'process', 'node', 'kind', 'outcome', 'client']);

/** Names of the fields that a search can use. */
export const searchFields = Object.keys(fields);

/**
 * Marks the operations that match a search with 1; returns undefined for an empty search. All words must match. A word is
 * `field:text`, or a text that may occur anywhere in the operation; `"two words"` count as one.
 */
export function search(words: string, data: RunData): Uint8Array | undefined {
  const tests = [...words.matchAll(/(?:([a-z]+):)?(?:"([^"]*)"|(\S+))/gi)].flatMap(
    ([all, name, quoted, bare]) => {
      const text = (quoted ?? bare ?? '').toLowerCase();
      const field = name === undefined ? undefined : name.toLowerCase();
      const textOf = field !== undefined && Object.hasOwn(fields, field) ? fields[field] : undefined;
      if (textOf && field !== undefined) {
        const wanted = field === 'client' ? `client ${text} ` : whole.has(field) ? ` ${text} ` : text;
        return text === '' ? [] : [{ textOf, wanted }];
      }
      return [{ textOf: anywhere, wanted: all.replaceAll('"', '').toLowerCase() }];
    },
  );
  if (tests.length === 0) return undefined;
  const found = new Uint8Array(data.count);
  for (let i = 0; i < data.count; i++) {
    found[i] = Number(tests.every(({ textOf, wanted }) => textOf(data, i).toLowerCase().includes(wanted)));
  }
  return found;
}

const anywhere: TextOf = (data, index) =>
  [
    data.what(index),
    data.kinds[data.f[index] as number],
    whoOf(data, index),
    data.nodes[data.node[index] as number],
    outcomes[data.type[index] as number],
    data.errors[data.error[index] as number],
  ].join(' ');
