import type { Body } from '../../api/message.js';
import { parseJson } from '../../history/parser.js';

/**
 * A message under way. It keeps the line that the sender wrote, so that the receiver gets the same digits of every
 * number.
 */
export interface NodeMessage {
  readonly from: string;
  readonly to: string;
  readonly line: string;
  /** Body of the message. Only fields of Maelstrom's protocol are read. */
  readonly body: Partial<Body>;
  /** True if the line has an `id` beside `src`, `dest` and `body`. */
  readonly isNumbered?: boolean;
}

/** Returns whether a name is that of a client, such as `c1`. */
export const isClient = (name: string): boolean => /^c\d+$/.test(name);

/** Form of a valid line, for error messages. */
const EXPECTED =
  'Expected one JSON object a line, {"src": …, "dest": …, "body": {…}}; write everything else to standard error.';

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Parses a line that a node wrote.
 * @returns the message, or a sentence about the error that begins with the node's action
 */
export function readMessage(node: string, line: string): NodeMessage | string {
  let parsed: unknown;
  try {
    parsed = JSON.parse(line);
  } catch {
    return `wrote ${shortened(line)} on standard output, which is not a message. ${EXPECTED}`;
  }
  const { src, dest, body } = isObject(parsed) ? parsed : {};
  const wrong = !isObject(parsed)
    ? 'which is no object'
    : typeof src !== 'string'
      ? 'a message without "src", the name of the node that sends it'
      : typeof dest !== 'string'
        ? 'a message without "dest", the name of the node that it is for'
        : isObject(body)
          ? undefined
          : 'a message whose "body" is not an object';
  if (wrong !== undefined) return `wrote ${shortened(line)} on standard output, ${wrong}. ${EXPECTED}`;
  const isNumbered = Object.hasOwn(parsed as object, 'id');
  return { from: node, to: dest as string, line, body: body as Partial<Body>, isNumbered };
}

/** Parses the body of a message without loss of digits in its numbers. */
export function exactBody({ line }: Pick<NodeMessage, 'line'>): Body {
  return (parseJson(line) as { readonly body: Body }).body;
}

/** Returns a message's line with an `id`, which Maelstrom gives to each message. The rest of the line is unchanged. */
export const numberedLine = ({ line, isNumbered }: NodeMessage, id: number): string =>
  isNumbered ? line : line.replace(/^\s*\{/, `{"id":${id},`);

const LONGEST_SHOWN = 160;

/** Returns the beginning of a line in quotation marks, for an error's message. */
export const shortened = (line: string): string =>
  `“${line.length > LONGEST_SHOWN ? `${line.slice(0, LONGEST_SHOWN)}…` : line}”`;
