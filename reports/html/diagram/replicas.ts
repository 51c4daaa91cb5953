import { showName, showText } from '../../../src/base/escape.js';
import { pluralize } from '../../../src/base/format.js';
import type { Loss, TracedMessage } from '../../../src/cluster/simulation/message-trace.js';
import { actorOf } from '../../../src/history/describe.js';
import type { Operation } from '../../../src/history/operation.js';
import type { LeaderTurn, ReplicaStep } from '../../diagram/scene.js';
import { html, type Markup } from '../base/markup.js';
import { arrowHead, type Box, pointText } from './arrows.js';
import { type Frame, round } from './frame.js';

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

/** Returns the name of a replica's row. */
export function replicaRow(node: string): string {
  return `replica ${showName(node)}`;
}

/** Returns a text that identifies the time at which a replica received a write. */
export function momentOf({ node, at }: { readonly node: string; readonly at: number }): string {
  return `${node} ${at}`;
}

/**
 * Draws the value that a replica shows from some time on.
 * @param x coordinate of the time
 * @param from bar of the write, if a line is to lead from it
 */
export function stepMarkup(
  { node, text, at, write, back }: ReplicaStep,
  x: number,
  from: Box | undefined,
  frame: Frame,
): Markup | false {
  const y = frame.y(replicaRow(node));
  if (y === undefined) return false;
  const words = `${frame.moment(at)} ${replicaRow(node)} ${back ? 'shows again' : 'takes in'} ${text}`;
  return html`<g
    class="holding ${back ? 'back' : 'new'}"
    data-step="${frame.rank(at)}"
    ${write !== undefined && html`data-operation="${write}"`}
    ><title>${words}</title>${from && !back && html`<path d="${wayFrom(from, x, y)}" />`}<circle
      cx="${round(x)}"
      cy="${y}"
      r="4.5"
    /><text x="${round(x + 9)}" y="${y - 7}">${back && '↩ '}${text}</text></g
  >`;
}

function wayFrom({ left, right, top, bottom }: Box, x: number, y: number): string {
  const start = { x: round((left + right) / 2), y: top > y ? top : bottom };
  const middle = round((start.y + y) / 2);
  return `M${start.x},${start.y} C${start.x},${middle} ${round(x - 10)},${middle} ${round(x)},${y - 6}`;
}

/** Draws the time at which a node begins or ceases to lead. */
export function turnMarkup({ node, at, text }: LeaderTurn, x: number, frame: Frame): Markup | false {
  const y = frame.y(replicaRow(node));
  if (y === undefined) return false;
  return html`<g class="turn" data-step="${frame.rank(at)}"
    ><title>${`${frame.moment(at)} ${replicaRow(node)} ${text}`}</title
    ><path d="M${round(x)},${y + 9} v-18 l9,4.5 l-9,4.5" /><text x="${round(x + 9)}" y="${y + 17}"
      >${text}</text
    ></g
  >`;
}

/** Signs that need an explanation. */
type Sign = 'message' | 'lost' | 'waits' | 'taken-in' | 'later' | 'back' | 'leads';

/** Returns the signs that a picture contains. */
export function signsOf(
  sent: readonly ShownMessage[],
  steps: readonly ReplicaStep[],
  turns: readonly LeaderTurn[],
): Sign[] {
  const shown: { readonly [sign in Sign]: boolean } = {
    message: sent.some(({ message: { lost } }) => lost === undefined),
    lost: sent.some(({ message: { lost } }) => lost !== undefined),
    waits: sent.some(({ message: { lost, arrivedAt } }) => lost === undefined && arrivedAt === undefined),
    'taken-in': steps.some(({ back }) => !back),
    later: sent.some(({ message: { brought, arrivedAt } }) =>
      brought.some((at) => arrivedAt !== undefined && at > arrivedAt),
    ),
    back: steps.some(({ back }) => back),
    leads: turns.length > 0,
  };
  return (Object.keys(shown) as Sign[]).filter((sign) => shown[sign]);
}

const signs: { readonly [sign in Sign]: readonly [drawing: Markup, words: string] } = {
  message: [
    html`<g class="message"><path d="M1,3 L20,10" /><polygon points="22,11 14.5,10.8 16.6,5.7" /></g>`,
    'a message',
  ],
  lost: [
    html`<g class="message lost"
      ><path d="M1,2 L18,8" /><path class="cross" d="M14,4 l8,8 m0,-8 l-8,8"
    /></g>`,
    'a message that was lost',
  ],
  waits: [html`<g class="message waits"><path d="M1,3 L20,10" /></g>`, 'a message that waited for long'],
  'taken-in': [html`<g class="holding"><circle cx="12" cy="7" r="4.5" /></g>`, 'a replica receives a write'],
  later: [
    html`<g class="message"><path class="wait" d="M1,7 H22" /></g>`,
    'its write takes effect later, for example after a disk sync',
  ],
  back: [
    html`<g class="holding back"><circle cx="12" cy="7" r="4.5" /></g>`,
    'a replica shows an older value again',
  ],
  leads: [html`<g class="turn"><path d="M8,13 v-11 l9,4 l-9,4" /></g>`, 'a replica begins or ceases to lead'],
};

/**
 * Renders the meaning of a picture's signs; false where there are none.
 * @param unsaid number of messages that are left out
 */
export function diagramLegend(shown: readonly Sign[], unsaid: number): Markup | false {
  return (
    shown.length > 0 &&
    html`<ul class="signs">
      ${shown.map((sign) => {
        const [drawing, words] = signs[sign];
        return html`<li>
          <svg class="figure" viewBox="0 0 24 14" width="24" height="14" aria-hidden="true">${drawing}</svg>
          ${words}
        </li>`;
      })}
      ${unsaid > 0 && html`<li>${pluralize(unsaid, 'more message')} left out</li>`}
    </ul>`
  );
}
