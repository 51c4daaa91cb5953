import type { Plan } from '../../src/api/plan.js';
import { showName, showText } from '../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../src/base/format.js';
import { latticeOf } from '../../src/check/pipeline/hierarchy.js';
import { formatKeyValue } from '../../src/history/describe.js';
import { type HistoryEvent, NEMESIS } from '../../src/history/event.js';
import type { ScheduledStep } from '../../src/run/schedule.js';
import type { ModelCheckResult } from '../../src/search/model-check/model-check.js';
import type { StopReason } from '../../src/search/model-check/search.js';
import { titleOf } from './guarantees.js';

/** Numbers from here on are not exact. */
const EXACT = 2 ** 53;

/** Formats a number of schedules: `4,812,331`, or `about 3.1·10^18` if it cannot be exact. */
export function scheduleCount(count: number): string {
  if (count < EXACT) return formatCount(Math.round(count));
  const [digits, power] = count.toExponential(1).split('e+');
  return `about ${digits}·10^${power}`;
}

/** Formats an estimated number of schedules with one digit: `about 300,000`. */
export const roughCount = (count: number): string =>
  count < EXACT ? `about ${formatCount(Number(count.toPrecision(1)))}` : scheduleCount(count);

const reasons: Readonly<Record<StopReason, string>> = {
  time: 'time was up',
  memory: 'there was no memory for more',
  interrupted: 'it was interrupted',
};

/** Says what a search without a violation has shown, in a sentence. */
export function answerOf({ stopped, schedules, steps, valid, claims }: ModelCheckResult): string {
  if (stopped) {
    return `No violation in the first ${pluralize(steps, 'step')} of any schedule. Then ${reasons[stopped]}.`;
  }
  const all = `all ${scheduleCount(schedules)} schedules`;
  if (valid === 'unknown' && claims.some(({ histories }) => histories > 0))
    return `No violation in ${all}, but not every claim could be checked.`;
  return valid === 'unknown' ? `No promise could have been broken in ${all}.` : `No violation in ${all}.`;
}

/** Says more about a search without a violation: what was looked at, and which promises were put to the test. */
export function detailsOf({
  states,
  histories,
  claims,
  stopped,
  system,
}: ModelCheckResult): readonly string[] {
  const tested = claims.filter(({ histories: all }) => all > 0);
  const strongest = latticeOf(tested.map(({ guarantee }) => ({ guarantee, holds: true }))).strongestHeld;
  const untested = claims.filter((claim) => claim.histories === 0).map(({ guarantee }) => titleOf(guarantee));
  const seen = `They lead through ${pluralize(states, 'state')} to ${pluralize(histories.size, 'history', 'histories')}.`;
  const hidden = system.nodes.find((node) => node.hidden !== undefined)?.hidden;
  const slow =
    hidden === undefined
      ? []
      : [`The replicas hold ${hidden}, which cannot be looked into: without it there would be fewer states.`];
  if (stopped) return [`${pluralize(states, 'state')} were looked at.`, ...slow];
  return [
    seen,
    ...slow,
    ...(tested.length > 0 ? [`Kept: ${strongest.map(titleOf).join(', ')}, and all that follows.`] : []),
    ...(untested.length > 0 ? [`Not put to the test by these operations: ${untested.join(', ')}.`] : []),
  ];
}

/** Tells the operations of a small plan as they are typed: `write x then read x, write x at n2`. */
export const operationsInWords = ({ clients, nodes }: Pick<Plan, 'clients' | 'nodes'>): string =>
  clients
    .map(({ operations }, client) =>
      operations
        .map(({ f, key = '', node }) => {
          const place = node === nodes[client % nodes.length] ? '' : ` at ${showName(node)}`;
          return `${showName(f)} ${showName(key)}${place}`;
        })
        .join(' then '),
    )
    .join(', ');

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
    : `${showName(f)} ${formatKeyValue(key, value)}`;
