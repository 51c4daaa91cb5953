import { formatCount, pluralize } from '../../src/base/format.js';
import { latticeOf } from '../../src/check/pipeline/lattice.js';
import type { Exhausted } from '../../src/search/model-check/exhaust.js';
import type { Stopped } from '../../src/search/model-check/search.js';
import { titleOf } from '../run/words/guarantee-words.js';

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

const reasons: Readonly<Record<Stopped, string>> = {
  time: 'time was up',
  memory: 'there was no memory for more',
  interrupted: 'it was interrupted',
};

/** Says what a search without a violation has shown, in a sentence. */
export function answerOf({ stopped, schedules, steps, valid, claims }: Exhausted): string {
  if (stopped) {
    return `No violation in the first ${pluralize(steps, 'step')} of any schedule. Then ${reasons[stopped]}.`;
  }
  const all = `all ${scheduleCount(schedules)} schedules`;
  if (valid === 'unknown' && claims.some(({ histories }) => histories > 0))
    return `No violation in ${all}, but not every claim could be checked.`;
  return valid === 'unknown' ? `No promise could have been broken in ${all}.` : `No violation in ${all}.`;
}

/** Says more about a search without a violation: what was looked at, and which promises were put to the test. */
export function detailsOf({ states, histories, claims, stopped, system }: Exhausted): readonly string[] {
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
