// Messages as Maelstrom nodes write them.

import type { Body } from '../../../api/message.js';
import { isRecord } from '../../../base/collections.js';
import { formatJson } from '../../../history/json.js';
import { parseJson } from '../../../history/parser.js';
import type { Loss } from '../../simulation/message-trace.js';

/** A message in flight. It keeps the sender's exact line, so that numbers reach the receiver with all their digits. */
export interface NodeMessage {
  readonly from: string;
  readonly to: string;
  readonly line: string;
  /** The parsed body. Use it only for the protocol's own fields; see `exactBody`. */
  readonly body: Partial<Body>;
  /** Whether the line has a top-level `id`. */
  readonly hasId?: boolean;
}

/** A message and its outcome. Times are nanoseconds. */
export interface RoutedMessage {
  readonly message: NodeMessage;
  readonly sentAt: number;
  /** Absent if the message was dropped when it was sent. */
  readonly arrivedAt?: number;
  readonly lost?: Loss;
}

/** Returns whether a name, such as `c1`, belongs to a client. */
export const isClient = (name: string): boolean => /^c\d+$/.test(name);

const MAX_QUOTED = 160;

/** Quotes the start of a line for an error message. */
export const quoteLine = (line: string): string =>
  `“${line.length > MAX_QUOTED ? `${line.slice(0, MAX_QUOTED)}…` : line}”`;

/** Parses a line of a node's output. Returns the message, or a description of the violation that follows the node's name. */
export function parseNodeMessage(node: string, line: string): NodeMessage | string {
  const violation = (problem: string): string =>
    `wrote ${quoteLine(line)} on standard output, ${problem}. Expected one JSON object per line, {"src": …, "dest": …, "body": {…}}. Write everything else to standard error.`;
  let parsed: unknown;
  try {
    parsed = JSON.parse(line);
  } catch {
    return violation('which is not a message');
  }
  if (!isRecord(parsed)) return violation('which is not an object');
  const { src, dest, body } = parsed;
  if (typeof src !== 'string') return violation('a message without "src", the name of its sender');
  if (typeof dest !== 'string') return violation('a message without "dest", the name of its receiver');
  if (!isRecord(body)) return violation('a message whose "body" is not an object');
  return { from: node, to: dest, line, body, hasId: Object.hasOwn(parsed, 'id') };
}

/** Creates a message from a client or a service. */
export const createMessage = (from: string, to: string, body: Body): NodeMessage => ({
  from,
  to,
  body,
  line: formatJson({ src: from, dest: to, body }),
});

/** Parses a message's body without losing the precision of large numbers. */
export function exactBody({ line }: Pick<NodeMessage, 'line'>): Body {
  return (parseJson(line) as { readonly body: Body }).body;
}

/** Returns a message's line with the top-level `id` that Maelstrom adds to every message. */
export const lineWithId = ({ line, hasId }: NodeMessage, id: number): string =>
  hasId ? line : line.replace(/^\s*\{/, `{"id":${id},`);
