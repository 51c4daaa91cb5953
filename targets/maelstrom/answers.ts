import {
  type Body,
  type Completion,
  ErrorCode,
  formatJson,
  isError,
  MALFORMED_RESPONSE,
  type RequestResult,
  type Value,
} from 'splitbrain';

/** The type that a field of an answer must have. */
export type Shape = 'anything' | 'whole number' | 'list' | 'object' | 'messages by key';

/** Fields that an answer must have, besides its type and `in_reply_to`. */
export type Fields = Readonly<Record<string, Shape>>;

/**
 * Error codes after which the request certainly had no effect and never will. All others are indefinite: 0 and 13 by
 * definition, and codes that a node invents itself.
 */
const definite: ReadonlySet<number> = new Set([
  ErrorCode.nodeNotFound,
  ErrorCode.notSupported,
  ErrorCode.temporarilyUnavailable,
  ErrorCode.malformedRequest,
  ErrorCode.abort,
  ErrorCode.keyDoesNotExist,
  ErrorCode.keyAlreadyExists,
  ErrorCode.preconditionFailed,
  ErrorCode.txnConflict,
]);

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

const isA: Readonly<Record<Shape, (value: unknown) => boolean>> = {
  anything: (value) => value !== undefined,
  'whole number': (value) => Number.isInteger(value) || typeof value === 'bigint',
  list: Array.isArray,
  object: isObject,
  'messages by key': (value) =>
    isObject(value) &&
    Object.values(value as object).every(
      (messages) =>
        Array.isArray(messages) &&
        messages.every(
          (message) => Array.isArray(message) && message.length === 2 && Number.isInteger(message[0]),
        ),
    ),
};

/**
 * Returns the completion of a request whose answer violates the protocol, is an error, or is missing; undefined if the
 * answer is valid.
 * @param request the request to the node, for the error message
 * @param value the operation's argument
 */
export function failureOf(
  request: Body,
  fields: Fields,
  answer: RequestResult,
  value: Value,
): Completion | undefined {
  if (answer.kind === 'refused') return { type: 'fail', value, error: { kind: 'refused' } };
  if (answer.kind !== 'reply') return { type: 'info', value, error: { kind: answer.kind } };
  const { body } = answer;
  if (isError(body)) {
    const text = typeof body.text === 'string' ? body.text : undefined;
    const error = { kind: `error-${body.code}`, ...(text !== undefined && { text }) };
    return { type: definite.has(body.code) ? 'fail' : 'info', value, error };
  }
  const type = `${request.type}_ok`;
  const wrong =
    body.type === type ? Object.entries(fields).find(([name, shape]) => !isA[shape](body[name])) : type;
  if (wrong === undefined) return undefined;
  const wanted = [
    `"type": "${type}"`,
    ...Object.entries(fields).map(([name, shape]) => `"${name}": ${shape}`),
  ];
  const text = `answered ${shown(request)} with ${shown(body)}. Expected {${wanted.join(', ')}, "in_reply_to": ${request.msg_id ?? 'its msg_id'}}.`;
  return { type: 'info', value, error: { kind: MALFORMED_RESPONSE, text } };
}

const MAX_SHOWN = 120;

function shown({ in_reply_to: _, ...body }: Body): string {
  const text = formatJson(body);
  return text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN)}…` : text;
}
