// Describes the result of `splitbrain explain`. That command forks a failing run at many points in time and counts how
// many forks fail in the same way. The result is a curve of the failure probability, with a step wherever a single random
// decision made the failure more likely.

import { showName } from '../../src/base/escape.js';
import { formatDuration, pluralize, timeFormat } from '../../src/base/format.js';
import { type Part, say, type Sentence, strong, valuePart } from '../../src/base/sentence.js';
import { actorOf, formatOperation } from '../../src/history/describe.js';
import type { History } from '../../src/history/operation.js';
import type { Decision, Explanation } from '../../src/run/explanation.js';
import { failureRateOf, wilsonInterval } from '../../src/search/causality/bisection.js';
import { describeFaultsDuring } from './faults.js';
import { endpointName, outOf, percent, present } from './phrases.js';

type Step = Explanation['steps'][number];
type Point = Explanation['curve'][number];
type Message = Extract<Decision, { kind: 'message' }>;

/** The description of a causality analysis. */
export interface CausalityDescription {
  /** When the failure became likely, and why. */
  readonly conclusion: Sentence;
  /** The failure rates, their confidence bounds, and further notes. */
  readonly details: readonly Sentence[];
}

/** Fraction of failing forks from which a failure counts as likely. */
const LIKELY = 0.5;
/** A rise is sudden if it takes at most this fraction of the time until its end. */
const SUDDEN = 1 / 20;
const MAX_OTHER_STEPS = 2;

/** Describes when a failure became likely, what caused that, and how often forks fail before and after. */
export function describeCausality(explanation: Explanation, history: History): CausalityDescription {
  const { steps, curve, forks, until, stoppedBy } = explanation;
  const [main, ...others] = steps;
  const { instant } = timeFormat([...steps, ...curve.slice(-1)].map((point) => point.at));
  const failed = until === undefined ? 'failed the same way' : `failed the same way by ${instant(until)}`;
  const when = (step: Step): Sentence =>
    say`at ${strong(instant(step.at))}, when ${describeDecision(step, history)}`;
  const notes = present([
    ...others
      .slice(0, MAX_OTHER_STEPS)
      .map(
        (step) =>
          say`The failure rate also rose ${when(step)}: from ${rate(step.before)} to ${rate(step.after)}.`,
      ),
    stoppedBy &&
      say`The search ${stoppedBy === 'time' ? 'ran out of time' : 'was interrupted'} after ${pluralize(forks, 'fork')}.`,
  ]);
  const describe = (conclusion: Sentence, ...details: readonly Sentence[]): CausalityDescription => ({
    conclusion,
    details: [...details, ...notes],
  });

  const wasLikely = wasLikelyFromStart(explanation);
  const baseline = say`${rate(curve[0] as Point)} runs with the same operations and faults ${failed}, regardless of network timing, disk timing and the replicas’ random choices.`;
  if (main) {
    const evidence = [
      say`Before that point, ${strong(rate(main.before))} forks ${failed}; after it, ${strong(rate(main.after))} did.`,
      say`With 95% confidence, the failure rate is at most ${percent(wilsonInterval(main.before)[1])} before and at least ${percent(wilsonInterval(main.after)[0])} after.`,
      ...faultsAround(main, history),
    ];
    if (!wasLikely) return describe(say`The failure became likely ${when(main)}.`, ...evidence);
    return describe(
      say`The failure was likely from the start and became almost certain ${when(main)}.`,
      baseline,
      ...evidence,
    );
  }
  if (wasLikely)
    return describe(
      say`The failure was likely from the start: the plan causes it, not any single event.`,
      baseline,
    );

  const [from, to] = riseOf(explanation);
  const counts = say`Of the forks at ${instant(from.at)}, ${strong(rate(from))} ${failed}; of those at ${instant(to.at)}, ${strong(rate(to))} did.`;
  if (stoppedBy)
    return describe(
      say`The failure became likely between ${instant(from.at)} and ${instant(to.at)}.`,
      counts,
    );
  const duration = to.at - from.at;
  const conclusion =
    duration <= to.at * SUDDEN
      ? say`Several events together made the failure likely in the ${strong(formatDuration(duration))} before ${strong(instant(to.at))}.`
      : say`The failure became likely gradually, not because of any single event.`;
  return describe(conclusion, counts);
}

const rate = (sample: Step['before']): string => outOf(sample.failed, sample.of);

/** Describes the faults during the operation that a step belongs to, or else at the time of the step. */
function faultsAround({ at: time, decision }: Step, history: History): Sentence[] {
  const index = decision.kind === 'message' ? decision.operation : undefined;
  const operation = history.operations.find((candidate) => candidate.index === index);
  const faults = describeFaultsDuring([operation ?? { invokedAt: time, endedAt: time }], history);
  return faults === undefined ? [] : [say`${faults}`];
}

/** Describes a random decision as a clause that follows "when". */
function describeDecision({ at: time, decision }: Step, history: History): Sentence {
  switch (decision.kind) {
    case 'pace':
      return say`the link from ${endpointName(decision.from)} to ${endpointName(decision.to)} was first used and got ${strong(`${Number(decision.factor.toPrecision(2))} times`)} the normal latency`;
    case 'sync':
      return say`an fsync on ${showName(decision.node)} took ${formatDuration(decision.tookNs)}`;
    case 'disk':
      return say`a fault determined which data survived on the disk of ${showName(decision.node)}`;
    case 'timer':
      return say`${showName(decision.node)} chose a random timeout of ${formatDuration(decision.tookNs)}`;
    case 'choice':
      return say`${showName(decision.node)} made a random choice`;
    case 'message':
      return say`${describeSend(decision, history)}, ${describeDelivery(decision, time)}`;
  }
}

function describeSend({ message, from, to, type, operation: index }: Message, history: History): Sentence {
  const [sender, receiver] = [endpointName(from), endpointName(to)];
  const operation = index === undefined ? undefined : operationName(index, history);
  switch (message) {
    case 'request':
      return operation
        ? say`${operation} was sent to ${receiver}`
        : say`${sender} sent a request to ${receiver}`;
    case 'reply':
      return say`${sender} responded to ${operation ?? receiver}`;
    case 'refused':
    case 'reset':
      return say`the connection from ${receiver} to ${sender} failed`;
    case 'message':
      return say`${sender} sent ${valuePart(showName(type))} to ${receiver}${operation ? say` (for ${operation})` : ''}`;
  }
}

function operationName(index: number, { operations }: History): Sentence {
  const operation = operations.find((candidate) => candidate.index === index);
  if (!operation) return say`an operation`;
  const link: Part = { text: formatOperation(operation, { length: 24 }), operation: index, tone: 'value' };
  return say`${actorOf(operation)}’s ${link}`;
}

/** The start of the clause about a message's delivery. */
const deliveryLeads: Readonly<Record<Message['message'], string>> = {
  message: 'and the message',
  request: 'and the request',
  reply: 'and the response',
  refused: 'and the error',
  reset: 'and the error',
};

function describeDelivery({ message, lost, arrivedAt, again, to }: Message, sentAt: number): Sentence {
  if (again !== undefined) return say`and the network ${again ? 'duplicated' : 'did not duplicate'} it`;
  const lead = deliveryLeads[message];
  if (lost === 'dropped') return say`${lead} ${strong('was lost')}`;
  if (lost === 'reset') return say`${lead} ${strong('was lost')} in a connection reset`;
  if (lost === 'damaged') return say`${lead} ${strong('was corrupted')}`;
  if (arrivedAt === undefined) return say`${lead} ${strong('never arrived')}`;
  const later = `${formatDuration(arrivedAt - sentAt)} later`;
  if (lost === 'cut') return say`${lead} ${strong('was dropped by a partition')} ${later}`;
  if (lost === 'down') return say`${lead} arrived ${later} ${strong(`while ${endpointName(to)} was down`)}`;
  return say`${lead} arrived ${strong(later)}`;
}

const wasLikelyFromStart = ({ curve }: Explanation): boolean => failureRateOf(curve[0] as Point) >= LIKELY;

/** Returns the last point in the lowest quarter of the curve's rise, and the next point in its highest quarter. */
function riseOf({ curve }: Explanation): readonly [Point, Point] {
  const start = failureRateOf(curve[0] as Point);
  const quarter = (1 - start) / 4;
  const low = curve.findLastIndex((point) => failureRateOf(point) <= start + quarter);
  const high = curve.findIndex((point, index) => index > low && failureRateOf(point) >= 1 - quarter);
  // The curve in an untrusted file may never rise.
  return [curve[low] ?? (curve[0] as Point), curve[high] ?? (curve.at(-1) as Point)];
}

/** Returns the times at which a failure became likely, most important first: its steps, or the end of its rise. */
export function turningPoints(explanation: Explanation): readonly number[] {
  const { steps, stoppedBy } = explanation;
  if (steps.length > 0) return steps.map((step) => step.at);
  return stoppedBy !== undefined || wasLikelyFromStart(explanation) ? [] : [riseOf(explanation)[1].at];
}

/** Returns the failure rate at a time, by linear interpolation. Of several points at that time, the last one counts. */
export function failureRateAt(curve: Explanation['curve'], time: number): number {
  const next = curve.findIndex((point) => point.at > time);
  if (next <= 0) return failureRateOf(curve.at(next) as Point);
  const [before, after] = curve.slice(next - 1) as [Point, Point];
  return (
    failureRateOf(before) +
    ((time - before.at) / (after.at - before.at)) * (failureRateOf(after) - failureRateOf(before))
  );
}
