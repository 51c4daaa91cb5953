import { showName } from '../../src/base/escape.js';
import { formatCount, formatDuration, pluralize, timeFormat } from '../../src/base/format.js';
import { type Part, say, type Sentence, strong, valuePart } from '../../src/base/sentence.js';
import { actorOf, formatOperation } from '../../src/history/describe.js';
import type { History } from '../../src/history/operation.js';
import type { Decision, Explanation } from '../../src/run/explanation.js';
import { failureRateOf, wilsonInterval } from '../../src/search/causality/bisection.js';
import { meanwhile } from './faults.js';

type Frequency = Explanation['steps'][number]['before'];
type Step = Explanation['steps'][number];

/** A climb is short if it took less than this part of the time until then. */
const SHORT = 20;
/** Number of further steps that are told. */
const MAX_OTHERS = 2;

/** An explanation in words. */
export interface ExplanationWords {
  /** Answer to the question when it was too late. */
  readonly answer: Sentence;
  /** How often forks failed, how sure that is, and what else there is to know. */
  readonly details: readonly Sentence[];
}

/** Tells at which moment a failure became likely, by what, and how often forks fail before and after. */
export function explanationWords(explanation: Explanation, history: History): ExplanationWords {
  const { steps, curve, forks, until, stoppedBy } = explanation;
  const [main, ...others] = steps;
  const times = timeFormat([...steps, ...curve.slice(-1)].map(({ at }) => at));
  const fail = until === undefined ? 'failed in this way' : `failed in this way by ${times.instant(until)}`;
  const tell = ({ at, decision }: Step): Sentence =>
    say`at ${strong(times.instant(at))}, when ${decisionWords(decision, at, history)}`;
  const also = others
    .slice(0, MAX_OTHERS)
    .map((step) => say`Another step came ${tell(step)}: from ${outOf(step.before)} to ${outOf(step.after)}.`);
  const why = stoppedBy === 'time' ? 'its time was up' : 'interrupted';
  const cut = say`The search ended early (${why}), after ${pluralize(forks, 'fork')}.`;
  const words = (answer: Sentence, ...details: readonly Sentence[]): ExplanationWords => ({
    answer,
    details: [...details, ...also, ...(stoppedBy ? [cut] : [])],
  });

  const wasLikely = wasLikelyFromStart(explanation);
  const fromStart = say`${outOf(curve[0] as Frequency)} runs of the same operations and faults ${fail}, whatever the network, the disks and the replicas’ random choices did.`;
  if (main) {
    const counts = say`Until then ${strong(outOf(main.before))} forks ${fail}, from then on ${strong(outOf(main.after))}.`;
    const sure = say`With 95\u00a0% confidence it is at most ${percent(wilsonInterval(main.before)[1])} before and at least ${percent(wilsonInterval(main.after)[0])} after.`;
    const faults = faultsAround(main, history);
    if (!wasLikely) return words(say`It became likely ${tell(main)}.`, counts, sure, ...faults);
    const answer = say`It was likely from the start, and the last way out closed ${tell(main)}.`;
    return words(answer, fromStart, counts, sure, ...faults);
  }
  if (wasLikely)
    return words(
      say`It was likely from the start: the plan brings it about, and no moment of it.`,
      fromStart,
    );

  const [from, to] = climbOf(explanation);
  const counts = say`From ${times.instant(from.at)} on ${strong(outOf(from))} forks ${fail}, and from ${times.instant(to.at)} on ${strong(outOf(to))}.`;
  if (stoppedBy) {
    return words(
      say`It became likely between ${times.instant(from.at)} and ${times.instant(to.at)}.`,
      counts,
    );
  }
  const tookNs = to.at - from.at;
  return tookNs <= to.at / SHORT
    ? words(
        say`It became likely within ${strong(formatDuration(tookNs))}, until ${strong(times.instant(to.at))}, by several events together.`,
        counts,
      )
    : words(say`No single moment made it likely: it came little by little.`, counts);
}

const outOf = ({ failed, of }: Frequency): string => `${formatCount(failed)} of ${formatCount(of)}`;

const percent = (share: number): string => `${Math.round(share * 100)}\u00a0%`;

/** Names the faults during the operation that a step was about, or at that moment. */
function faultsAround({ at, decision }: Step, history: History): readonly Sentence[] {
  const index = decision.kind === 'message' ? decision.operation : undefined;
  const operation = history.operations.find((operation) => operation.index === index) ?? {
    invokedAt: at,
    endedAt: at,
  };
  const words = meanwhile([operation], history);
  return words === undefined ? [] : [say`${words}`];
}

/** Says what a random draw decided, as the end of a sentence that begins with "when". */
function decisionWords(decision: Decision, at: number, history: History): Sentence {
  switch (decision.kind) {
    case 'pace':
      return say`the link from ${endName(decision.from)} to ${endName(decision.to)} was first used; it takes ${strong(`${Number(decision.factor.toPrecision(2))} times`)} the usual latency`;
    case 'sync':
      return say`the disk of ${showName(decision.node)} needed ${formatDuration(decision.tookNs)} to sync`;
    case 'disk':
      return say`it was decided what a fault left on the disk of ${showName(decision.node)}`;
    case 'timer':
      return say`${showName(decision.node)} drew at random how long to wait: ${formatDuration(decision.tookNs)}`;
    case 'choice':
      return say`${showName(decision.node)} made a random choice`;
    case 'message':
      return say`${sending(decision, history)}, ${fateOf(decision, at)}`;
  }
}

type Message = Extract<Decision, { kind: 'message' }>;

/** Tells who sent which message to whom, and for which operation. */
function sending({ message, from, to, type, operation }: Message, history: History): Sentence {
  const [sender, receiver] = [from, to].map(endName) as [string, string];
  const whose = operation === undefined ? undefined : operationName(operation, history);
  switch (message) {
    case 'request':
      return whose ? say`${whose} was sent to ${receiver}` : say`${sender} sent a request to ${receiver}`;
    case 'reply':
      return say`${sender} answered ${whose ?? receiver}`;
    case 'refused':
    case 'reset':
      return say`the connection of ${receiver} to ${sender} broke`;
    case 'message':
      return say`${sender} sent ${valuePart(showName(type))} to ${receiver}${whose ? say` (for ${whose})` : say``}`;
  }
}

/** Returns the name of a node, or `client 3` for `c3`. */
const endName = (name: string): string => (/^c\d+$/.test(name) ? `client ${name.slice(1)}` : showName(name));

function operationName(index: number, { operations }: History): Sentence {
  const operation = operations.find((operation) => operation.index === index);
  if (!operation) return say`an operation`;
  const what: Part = { text: formatOperation(operation, { length: 24 }), operation: index, tone: 'value' };
  return say`${actorOf(operation)}’s ${what}`;
}

/** Word that leads from a message's sending to its fate. */
const leads = {
  message: 'which',
  request: 'and',
  reply: 'and the answer',
  refused: 'and word of it',
  reset: 'and word of it',
};

/** Tells what became of a message that was sent, as the end of a sentence. */
function fateOf({ message, operation, lost, arrivedAt, again, to }: Message, sentAt: number): Sentence {
  if (again !== undefined) return say`and the network ${again ? 'doubled it' : 'did not double it'}`;
  const lead = message === 'request' && operation === undefined ? 'which' : leads[message];
  if (lost === 'dropped') return say`${lead} ${strong('was lost')}`;
  if (lost === 'damaged') return say`${lead} ${strong('was damaged')}`;
  if (arrivedAt === undefined) return say`${lead} ${strong('never arrived')}`;
  const later = `${formatDuration(arrivedAt - sentAt)} later`;
  if (lost === 'cut') return say`${lead} ${strong('met a cut link')} ${later}`;
  if (lost === 'down') return say`${lead} ${strong(`found ${endName(to)} down`)} ${later}`;
  return say`${lead} arrived ${strong(later)}`;
}

type Point = Explanation['curve'][number];

/** Share of failing forks from which on a failure counts as likely. */
const LIKELY = 0.5;

/** Returns whether most runs of the plan fail, whatever happens at random. */
export const wasLikelyFromStart = ({ curve }: Explanation): boolean =>
  failureRateOf(curve[0] as Point) >= LIKELY;

/**
 * Returns the last moment at which a failure was still rare, and the first one after it at which it was frequent. They are
 * a quarter of the whole rise above its beginning, and below its end.
 */
export function climbOf({ curve }: Explanation): readonly [Point, Point] {
  const start = failureRateOf(curve[0] as Point);
  const quarter = (1 - start) / 4;
  const low = curve.findLastIndex((point) => failureRateOf(point) <= start + quarter);
  const high = curve.findIndex((point, index) => index > low && failureRateOf(point) >= 1 - quarter);
  // A file from somebody else may have a curve that never rises.
  return [curve[low] ?? (curve[0] as Point), curve[high] ?? (curve.at(-1) as Point)];
}

/**
 * Returns the times at which a failure became likely, the most telling first: those of its steps, or the end of its climb if
 * it had none.
 */
export function turnsOf(explanation: Explanation): readonly number[] {
  const { steps, stoppedBy } = explanation;
  if (steps.length > 0) return steps.map(({ at }) => at);
  return stoppedBy !== undefined || wasLikelyFromStart(explanation) ? [] : [climbOf(explanation)[1].at];
}

/**
 * Returns the share of failing forks at a moment, which is interpolated between the moments that were looked at. Where
 * several of them have the same time, the last one counts.
 */
export function shareAt(curve: Explanation['curve'], at: number): number {
  const next = curve.findIndex((point) => point.at > at);
  const after = curve[next === -1 ? curve.length - 1 : next] as Explanation['curve'][number];
  const before = curve[
    next === -1 ? curve.length - 1 : Math.max(0, next - 1)
  ] as Explanation['curve'][number];
  if (after.at === before.at) return failureRateOf(before);
  const way = (at - before.at) / (after.at - before.at);
  return failureRateOf(before) + way * (failureRateOf(after) - failureRateOf(before));
}
