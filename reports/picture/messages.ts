import { showName, showText } from '../../src/base/escape.js';
import type { Loss, TracedMessage } from '../../src/cluster/simulation/message-trace.js';
import { actorOf } from '../../src/history/describe-operation.js';
import type { Operation } from '../../src/history/operation.js';
import { html, type Markup } from '../html/markup.js';
import { arrowHead, type Box, pointText } from './arrows.js';
import { type Frame, round } from './frame.js';
import type { ReplicaStep } from './replica-steps.js';
import { momentOf, replicaRow } from './replicas.js';

/** Maximum number of messages in a readable picture. */
const MAX_MESSAGES = 60;

/** A message in the picture, and the rows that it connects. */
export interface ShownMessage {
  readonly message: TracedMessage;
  readonly from: string;
  readonly to: string;
}

/**
 * Selects the messages of a picture: requests and replies of its operations, messages that replicas sent to serve them,
 * and messages that brought their writes to replicas. Where there are too many, requests, replies and messages that
 * brought writes come first, then lost messages; `unsaid` counts those that are left out.
 * @param keys only messages about one of these keys, or about no key, are included; an empty set includes all
 */
export function shownMessages(
  operations: readonly Operation[],
  steps: readonly ReplicaStep[],
  messages: readonly TracedMessage[],
  keys: ReadonlySet<string> = new Set(),
): { readonly sent: readonly ShownMessage[]; readonly unsaid: number } {
  const actors = new Map(operations.map((operation) => [operation.index, actorOf(operation)]));
  const moments = new Set(steps.map(momentOf));
  const brings = ({ to, brought }: TracedMessage): boolean =>
    brought.some((at) => moments.has(momentOf({ node: to, at })));
  const all = messages.flatMap((message): ShownMessage[] => {
    const { kind, from, to, key, operation } = message;
    if (kind === 'message' && key !== undefined && keys.size > 0 && !keys.has(key)) return [];
    const actor = actors.get(operation ?? -1);
    if (actor === undefined && (kind !== 'message' || !brings(message))) return [];
    const row = {
      message,
      from: kind === 'request' ? (actor as string) : replicaRow(from),
      to: kind === 'reply' ? (actor as string) : replicaRow(to),
    };
    return row.from === row.to ? [] : [row];
  });
  const weight = ({ message }: ShownMessage): number => {
    if (message.kind !== 'message' || brings(message)) return 0;
    return message.lost === undefined ? 2 : 1;
  };
  const sent = [...all]
    .sort((a, b) => weight(a) - weight(b))
    .slice(0, MAX_MESSAGES)
    .sort((a, b) => a.message.sentAt - b.message.sentAt);
  return { sent, unsaid: all.length - sent.length };
}

/** Returns the nodes that sent and received a message. */
export function nodesOf({ message: { kind, from, to } }: ShownMessage): string[] {
  return [...(kind === 'request' ? [] : [from]), ...(kind === 'reply' ? [] : [to])];
}

/** Returns the times (`momentOf`) at which these messages made a replica show a new value. */
export function broughtBy(sent: readonly ShownMessage[]): ReadonlySet<string> {
  return new Set(
    sent.flatMap(({ message: { to, brought } }) => brought.map((at) => momentOf({ node: to, at }))),
  );
}

const because: { readonly [loss in Loss]: string } = {
  cut: 'lost: a partition stopped it',
  dropped: 'lost by the network',
  damaged: 'damaged on the way, and thrown away',
  down: 'not heard: the receiver was down',
};

/** Share of the way after which the arrow of a lost message ends. */
const UNHEARD_SHARE = 0.6;
/** Radius of a mark in pixels, at whose edge arrows end. */
const MARK_RADIUS = 6;
/** Width in pixels of a message whose arrival time is unknown. */
const UNKNOWN_REACH = 22;

/**
 * Draws a message as an arrow from sending to receipt. A lost message ends on the way with a cross, and one that is still
 * waiting has no head. Its writes may take effect later, for example after a disk sync; then a line along the row leads
 * there.
 * @param boxOf returns the bar of an operation
 */
export function messageMarkup(
  { message, from, to }: ShownMessage,
  boxOf: (index: number | undefined) => Box | undefined,
  frame: Frame,
): Markup | false {
  const { kind, sentAt, arrivedAt, lost, operation, brought } = message;
  const [sender, receiver] = [frame.y(from), frame.y(to)];
  if (sender === undefined || receiver === undefined) return false;
  const bar = boxOf(operation);
  const edge = (y: number, isClient: boolean, other: number): number =>
    isClient && bar ? (other > y ? bar.bottom : bar.top) : y;
  const start = { x: frame.sent(sentAt), y: edge(sender, kind === 'request', receiver) };
  const whole = {
    x: arrivedAt === undefined ? start.x + UNKNOWN_REACH : frame.sent(arrivedAt),
    y: edge(receiver, kind === 'reply', sender),
  };
  const marks = brought.flatMap((at) => frame.step({ node: message.to, at }) ?? []);
  const isMarked = marks.some((x) => x - MARK_RADIUS <= whole.x);
  const length = Math.hypot(whole.x - start.x, whole.y - start.y);
  const isHeard = lost === undefined && arrivedAt !== undefined;
  const share = isHeard ? 1 - (isMarked ? MARK_RADIUS : 0) / length : UNHEARD_SHARE;
  const end = { x: start.x + (whole.x - start.x) * share, y: start.y + (whole.y - start.y) * share };
  const waits = marks.filter((x) => x - MARK_RADIUS > whole.x);
  return html`<g
    class="message ${kind}${lost !== undefined && ' lost'}${!isHeard && lost === undefined && ' waits'}"
    data-step="${frame.rank(sentAt)}"
    ${operation !== undefined && html`data-operation="${operation}"`}
    ><title>${wordsOf(message, frame)}</title
    ><path class="hit" d="M${pointText(start)} L${pointText(end)}" /><path
      d="M${pointText(start)} L${pointText(end)}"
    />${isHeard && html`<polygon points="${arrowHead(start, end, 7, 0.38)}" />`}${
      lost !== undefined &&
      html`<path class="cross" d="M${pointText({ x: end.x - 4, y: end.y - 4 })} l8,8 m0,-8 l-8,8" />`
    }${waits.map((x) => html`<path class="wait" d="M${pointText(whole)} H${round(x - MARK_RADIUS)}" />`)}</g
  >`;
}

/** Describes a message: `n1 → n2: store, 1.101 s to 1.103 s`. */
function wordsOf(
  { from, to, type, sentAt, arrivedAt, lost }: TracedMessage,
  { moment }: Pick<Frame, 'moment'>,
): string {
  const who = `${showName(from, 20)} → ${showName(to, 20)}: ${showText(type, 40)}`;
  if (lost !== undefined) return `${who}, sent at ${moment(sentAt)}, ${because[lost]}`;
  if (arrivedAt === undefined) return `${who}, sent at ${moment(sentAt)}, still waiting`;
  return `${who}, ${moment(sentAt)} to ${moment(arrivedAt)}`;
}
