import { showName, showText } from '../../src/base/escape.js';
import { formatDuration } from '../../src/base/format.js';
import { pair } from '../../src/history/describe-operation.js';
import { type HistoryEvent, NEMESIS } from '../../src/history/event.js';
import type { ScheduledStep } from '../../src/search/model-check/kept-schedule.js';

/** Fields of messages that only match answers to requests. */
const ids: ReadonlySet<string> = new Set(['type', 'msg_id', 'in_reply_to']);

/** Maximum number of characters of a message. */
const LONGEST_BODY = 60;

/** Tells the steps of a schedule, a line each: `n2 receives store from n1: {"key":"x","value":1}`. */
export const scheduleLines = (steps: readonly ScheduledStep[]): readonly string[] =>
  steps.map((step) => [happeningOf(step), ...endsIn(step)].join('; '));

function happeningOf(step: ScheduledStep): string {
  const { kind, from, body, events } = step;
  const at = whoIs(step.at);
  switch (kind) {
    case 'begin': {
      const begun = events.find(({ type }) => type === 'invoke');
      if (!begun) return `${at} begins`;
      return `${clientOf(begun)} begins ${operationOf(begun)} at ${showName(begun.node ?? '')}`;
    }
    case 'deliver': {
      const { type = '', ...fields } = body ?? {};
      const told = Object.entries(fields).filter(([name]) => !ids.has(name));
      const text =
        told.length > 0 ? `: ${showText(JSON.stringify(Object.fromEntries(told)), LONGEST_BODY)}` : '';
      return `${at} receives ${showName(type)} from ${whoIs(from ?? '')}${text}`;
    }
    case 'timer':
      return `${after(step)}a timer of ${at} fires`;
    case 'client-timer':
      return `${after(step)}${at} gives up`;
    case 'pause':
      return `the nodes are left alone for ${formatDuration((step.passedMs ?? 0) * 1e6)}`;
    case 'crash':
      return `${at} crashes`;
    case 'restart':
      return `${at} starts again`;
  }
}

/** Names a node, or a client by its number. */
const whoIs = (name: string): string => (/^c\d+$/.test(name) ? `client ${name.slice(1)}` : showName(name));

/** Tells how much time passes before a step. */
const after = ({ passedMs = 0 }: ScheduledStep): string =>
  passedMs > 0 ? `${formatDuration(passedMs * 1e6)} later ` : '';

/** Tells how operations end in a step, and which nodes do. */
const endsIn = ({ events, crashed }: ScheduledStep): readonly string[] => [
  ...(crashed === undefined ? [] : [`${showName(crashed)} crashes before its disk has synced that`]),
  ...events.filter(({ type }) => type !== 'invoke').map(endOf),
];

function endOf(event: HistoryEvent): string {
  const { process, type, error, value } = event;
  if (process === NEMESIS) {
    const { nodes, why } = value as { readonly nodes: readonly string[]; readonly why: string };
    return `${nodes.map((node) => showName(node)).join(', ')} ends with an error: ${showText(why, LONGEST_BODY)}`;
  }
  if (type === 'ok') return `${clientOf(event)} is told ${operationOf(event)}`;
  const outcome = type === 'fail' ? 'is refused' : 'never learns the outcome of';
  const reason = error ? ` (${showText(error.text ?? error.kind, LONGEST_BODY)})` : '';
  return `${clientOf(event)} ${outcome} ${operationOf(event)}${reason}`;
}

const clientOf = ({ process }: HistoryEvent): string => `client ${process}`;

const operationOf = ({ f, key, value, type }: HistoryEvent): string =>
  type === 'invoke' && value === null
    ? `${showName(f)} ${showName(key ?? '')}`
    : `${showName(f)} ${pair(key, value)}`;
