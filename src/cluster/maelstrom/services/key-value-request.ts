import { type Body, ErrorCode } from '../../../api/message.js';
import type { Value } from '../../../history/event.js';
import { formatJson } from '../../../history/json.js';

/** The answer of a key-value store, and the new value of the key; `write` is undefined if the value stays the same. */
export interface KeyValueAnswer {
  readonly body: Body;
  readonly write?: Value;
}

const refusal = (code: number, text: string): KeyValueAnswer => ({ body: { type: 'error', code, text } });

/** Returns the name under which a key is stored. Equal JSON values are the same key. */
export const nameOfKey = ({ key }: Body): string => canonical(key);

/**
 * Returns the answer to a `read`, `write` or `cas`.
 * @param held present value of the key; undefined if the key does not exist
 */
export function answerTo(request: Body, held: Value | undefined): KeyValueAnswer {
  const missing = fieldsOf[request.type]?.find((field) => request[field] === undefined);
  if (missing !== undefined) {
    return refusal(ErrorCode.malformedRequest, `a ${request.type} needs "${missing}"`);
  }
  switch (request.type) {
    case 'read':
      return held === undefined ? noSuchKey : { body: { type: 'read_ok', value: held } };
    case 'write':
      return { body: { type: 'write_ok' }, write: request['value'] as Value };
    case 'cas': {
      const isNew = held === undefined && request['create_if_not_exists'] === true;
      if (held === undefined && !isNew) return noSuchKey;
      if (!isNew && canonical(held) !== canonical(request['from'])) {
        const text = `current value ${formatJson(held)} is not ${formatJson(request['from'])}`;
        return refusal(ErrorCode.preconditionFailed, text);
      }
      return { body: { type: 'cas_ok' }, write: request['to'] as Value };
    }
    default:
      return refusal(ErrorCode.notSupported, `expected read, write or cas, but got ${request.type}`);
  }
}

const fieldsOf: Readonly<Record<string, readonly string[]>> = {
  read: ['key'],
  write: ['key', 'value'],
  cas: ['key', 'from', 'to'],
};

const noSuchKey = refusal(ErrorCode.keyDoesNotExist, 'key does not exist');

/** Formats a value as JSON with the fields of objects in alphabetical order. */
function canonical(value: unknown): string {
  return formatJson(inOrder(value));
}

function inOrder(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(inOrder);
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(fields.map(([name, item]) => [name, inOrder(item)]));
}

/** Returns true if two values are the same JSON. */
export const isSame = (one: unknown, other: unknown): boolean => canonical(one) === canonical(other);
