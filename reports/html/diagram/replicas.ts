// Draws the replicas' side of a space-time diagram: messages, state changes and leader changes, and their legend.

import { showName, showText } from '../../../src/base/escape.js';
import { pluralize } from '../../../src/base/format.js';
import type { Loss, TracedMessage } from '../../../src/cluster/simulation/message-trace.js';
import { type ReplicaEvent, replicaRow, type ReplicaStep, type ShownMessage } from '../../diagram/scene.js';
import { present } from '../../model/phrases.js';
import { fixedSvg, formatPoints, type Point, svgText, tooltip } from '../base/chart.js';
import { list } from '../base/components.js';
import { classes, type Content, Markup, round, tag } from '../base/markup.js';
import { arrowHead, type Box } from './arrows.js';
import type { Frame } from './frame.js';

/** Fraction of the way at which the arrow of an undelivered message ends. */
const UNDELIVERED_FRACTION = 0.6;
/** Distance from the center of a state change's dot at which arrows end, in pixels. */
const DOT_RADIUS = 6;
/** Horizontal extent of a message whose arrival time is unknown, in pixels. */
const UNKNOWN_EXTENT = 22;

const lossReasons: Readonly<Record<Loss, string>> = {
  cut: 'dropped by a partition',
  dropped: 'lost by the network',
  damaged: 'corrupted in transit and discarded',
  reset: 'lost in a connection reset',
  down: 'not delivered because the receiver was down',
};

/**
 * Draws a message as an arrow. A lost message ends in a cross, and one that is still in flight has no arrowhead. If its
 * write is applied later, for example after an fsync, a line along the receiver's row leads there.
 * @param bar the bar of the message's operation
 * @param applied x coordinates of the state changes that the message caused
 */
export function messageMarkup(
  { message, from, to }: ShownMessage,
  bar: Box | undefined,
  applied: readonly number[],
  frame: Frame,
): Markup {
  const { kind, sentAt, arrivedAt, lost, operation } = message;
  const [senderY, receiverY] = [frame.y(from), frame.y(to)];
  const anchor = (y: number, isClient: boolean, towardY: number): number => {
    if (!isClient || !bar) return y;
    return towardY > y ? bar.bottom : bar.top;
  };
  const start = { x: frame.messageX(sentAt), y: anchor(senderY, kind === 'request', receiverY) };
  const destination = {
    x: arrivedAt === undefined ? start.x + UNKNOWN_EXTENT : frame.messageX(arrivedAt),
    y: anchor(receiverY, kind === 'reply', senderY),
  };
  const [dx, dy] = [destination.x - start.x, destination.y - start.y];
  const delayed = applied.filter((x) => x - DOT_RADIUS > destination.x);
  const gap = delayed.length < applied.length ? DOT_RADIUS : 0;
  const isDelivered = lost === undefined && arrivedAt !== undefined;
  const fraction = isDelivered ? 1 - gap / Math.hypot(dx, dy) : UNDELIVERED_FRACTION;
  const end = { x: start.x + dx * fraction, y: start.y + dy * fraction };
  const d = `M${formatPoints(start)} L${formatPoints(end)}`;
  const className = classes('message', kind, lost && 'lost', !isDelivered && !lost && 'in-flight');
  return tag(
    'g',
    { class: className, 'data-step': frame.stepAt(sentAt), 'data-operation': operation },
    tooltip(describeMessage(message, frame)),
    tag('path', { class: 'hit', d }),
    tag('path', { d }),
    isDelivered && arrowHead(start, end, 7),
    lost && cross(end, 4),
    delayed.map((x) =>
      tag('path', { class: 'delay', d: `M${formatPoints(destination)} H${round(x - DOT_RADIUS)}` }),
    ),
  );
}

/** Draws a cross that extends `size` pixels in each direction. */
export function cross({ x, y }: Point, size: number): Markup {
  const span = 2 * size;
  return tag('path', {
    class: 'cross',
    d: `M${formatPoints({ x: x - size, y: y - size })} l${span},${span} m0,-${span} l-${span},${span}`,
  });
}

function describeMessage(
  { from, to, type, sentAt, arrivedAt, lost }: TracedMessage,
  { formatTime }: Frame,
): string {
  const route = `${showName(from, 20)} → ${showName(to, 20)}: ${showText(type, 40)}, sent at ${formatTime(sentAt)}`;
  if (lost !== undefined) return `${route}, ${lossReasons[lost]}`;
  return `${route}, ${arrivedAt === undefined ? 'still in flight' : `received at ${formatTime(arrivedAt)}`}`;
}

/**
 * Draws a replica's state change as a dot.
 * @param source the bar of the write, if a dotted line should lead from it to the dot
 */
export function stepMarkup(
  { node, text, time, write, reverts }: ReplicaStep,
  x: number,
  source: Box | undefined,
  frame: Frame,
): Markup {
  const y = frame.y(replicaRow(node));
  return tag(
    'g',
    {
      class: `state ${reverts ? 'reverted' : 'applied'}`,
      'data-step': frame.stepAt(time),
      'data-operation': write,
    },
    tooltip(`${frame.formatTime(time)} ${replicaRow(node)} ${reverts ? 'reverts to' : 'applies'} ${text}`),
    source && !reverts && tag('path', { d: pathFrom(source, { x, y }) }),
    tag('circle', { cx: x, cy: y, r: 4.5 }),
    svgText([reverts && '↩ ', text], { x: x + 9, y: y - 7 }),
  );
}

function pathFrom({ left, right, top, bottom }: Box, { x, y }: Point): string {
  const start = { x: (left + right) / 2, y: top > y ? top : bottom };
  const middle = (start.y + y) / 2;
  return `M${formatPoints(start)} C${formatPoints({ x: start.x, y: middle }, { x: x - 10, y: middle }, { x, y: y - 6 })}`;
}

/** Draws a leader change as a flag. */
export function leaderMarkup({ node, time, text }: ReplicaEvent, x: number, frame: Frame): Markup {
  const y = frame.y(replicaRow(node));
  return tag(
    'g',
    { class: 'leadership', 'data-step': frame.stepAt(time) },
    tooltip(`${frame.formatTime(time)} ${replicaRow(node)}: ${text}`),
    tag('path', { d: `M${round(x)},${y + 9} v-18 l9,4.5 l-9,4.5` }),
    svgText(text, { x: x + 9, y: y + 17 }),
  );
}

/** Explains the symbols that a diagram contains, and notes how many messages it omits. */
export function symbolLegend(
  messages: readonly TracedMessage[],
  steps: readonly ReplicaStep[],
  leaders: readonly ReplicaEvent[],
  omitted: number,
): Content {
  const line = tag('path', { d: 'M1,3 L20,10' });
  const dot = tag('circle', { cx: 12, cy: 7, r: 4.5 });
  const entry = (className: string, shapes: Content, text: string): Content => [
    fixedSvg(24, 14, { class: 'diagram', 'aria-hidden': 'true' }, tag('g', { class: className }, shapes)),
    text,
  ];
  const entries = present([
    messages.some(({ lost }) => !lost) &&
      entry('message', [line, arrowHead({ x: 1, y: 3 }, { x: 22, y: 11 }, 7)], 'message'),
    messages.some(({ lost }) => lost) &&
      entry('message lost', [line, cross({ x: 18, y: 8 }, 4)], 'lost message'),
    messages.some(({ lost, arrivedAt }) => !lost && arrivedAt === undefined) &&
      entry('message in-flight', line, 'message still in flight'),
    steps.some(({ reverts }) => !reverts) && entry('state', dot, 'replica applies a write'),
    messages.some(({ brought, arrivedAt = Infinity }) => brought.some((time) => time > arrivedAt)) &&
      entry(
        'message',
        tag('path', { class: 'delay', d: 'M1,7 H22' }),
        'write is applied later, such as after an fsync',
      ),
    steps.some(({ reverts }) => reverts) && entry('state reverted', dot, 'replica reverts to an older value'),
    leaders.length > 0 && entry('leadership', tag('path', { d: 'M8,13 v-11 l9,4 l-9,4' }), 'leader change'),
  ]);
  return (
    entries.length > 0 &&
    list(
      'ul',
      'symbols',
      present([...entries, omitted > 0 && `${pluralize(omitted, 'more message')} omitted`]),
    )
  );
}
