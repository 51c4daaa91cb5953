import type { CheckResult } from '../../src/api/checker.js';
import { ErrorCode } from '../../src/api/message.js';
import type { RunEvidence } from '../../src/api/verdict.js';
import { showText } from '../../src/base/escape.js';
import { formatCount, formatDuration, formatPercent, pluralize } from '../../src/base/format.js';
import { showValue } from '../../src/history/describe.js';
import type { Value } from '../../src/history/event.js';
import type { Operation } from '../../src/history/operation.js';
import type { RunRecord } from '../../src/run/record.js';

/** Share of the planned operations below which every report says how many were executed. */
const NOTABLE_SHARE = 0.5;

const outOf = (part: number, all: number): string => `${formatCount(part)} of ${formatCount(all)}`;

/** Describes what a run did, in short phrases; none for verdicts of earlier versions. */
export function activityWords(evidence: RunEvidence | undefined): string[] {
  if (!evidence) return [];
  const { planned, executed, kinds, duringFaults, finalReads, recoveryProbes = [] } = evidence;
  return [
    planned !== undefined && `${outOf(executed, planned)} planned operations executed`,
    ...kinds.map((kind) => `${showText(kind.f, 30)}: ${outOf(kind.succeeded, kind.executed)} succeeded`),
    duringFaults !== undefined && `${formatCount(duringFaults)} succeeded during faults`,
    finalReads.attempted > 0 && `${outOf(finalReads.completed, finalReads.attempted)} final reads completed`,
    ...recoveryProbes.map(
      ({ f, node, attempts, served }) =>
        `${showText(f, 30)}${node === undefined ? '' : ` on ${showText(node, 30)}`}: ${served ? 'served again' : 'still not served'} after healing (${pluralize(attempts, 'attempt')})`,
    ),
  ].filter((phrase) => phrase !== false);
}

/** Says that a run executed far fewer operations than planned; undefined if it did not. */
export function behindPlanWords(evidence: RunEvidence | undefined): string | undefined {
  const { planned = 0, executed = 0 } = evidence ?? {};
  if (executed >= NOTABLE_SHARE * planned) return undefined;
  return `Executed ${outOf(executed, planned)} planned operations (${formatPercent(executed / planned)}).`;
}

/** A number that a checker recorded, in words: `never read`, `12`. */
export interface FactWords {
  readonly name: string;
  readonly value: string;
}

/** Describes the numbers that a checker recorded about the whole history. Those without words are left out. */
export function factsWords({ facts = {} }: Pick<CheckResult, 'facts'>): readonly FactWords[] {
  return Object.entries(facts).flatMap(([name, value]) => {
    if (value === null) return [];
    const words = showText(
      name.replace(/Ms$/, '').replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`),
      60,
    );
    return [{ name: words, value: valueWords(value) }];
  });
}

function valueWords(value: Value): string {
  if (typeof value === 'number') return formatCount(value);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return showValue(value, 40);
  return Object.entries(value)
    .flatMap(([part, count]) => {
      if (typeof count !== 'number') return [];
      const quantile = Object.hasOwn(quantiles, part) ? quantiles[part] : undefined;
      return quantile === undefined
        ? `${showText(part, 40)} ${formatCount(count)}`
        : `${quantile} ${formatDuration(count * 1e6)}`;
    })
    .join(', ');
}

/** Names of quantiles, which are in milliseconds. Other numbers are counts. */
const quantiles: Readonly<Record<string, string>> = {
  p50: 'median',
  p95: '95 %',
  p99: '99 %',
  max: 'longest',
};

type Fields = { readonly [name: string]: Value | undefined };

const fieldsOf = (value: Value | undefined): Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : {};

const isNumber = (value: Value | undefined): value is number =>
  typeof value === 'number' && Number.isFinite(value);

/**
 * Describes the figures of a run's environment: how many operations were served, how fast, and with how many messages.
 */
export function figureWords({ environment }: Pick<RunRecord, 'environment'>): readonly FactWords[] {
  const { availability, latencyMs, messagesPerOperation } = fieldsOf(environment?.['figures']);
  const { all, servers, clients } = fieldsOf(messagesPerOperation);
  return [
    ...(isNumber(availability)
      ? [
          {
            name: 'availability',
            value: `${Number((availability * 100).toFixed(3))} % of the operations succeeded`,
          },
        ]
      : []),
    ...(latencyMs === undefined ? [] : factsWords({ facts: { latencyMs } })),
    ...(isNumber(all) && isNumber(servers) && isNumber(clients)
      ? [
          {
            name: 'messages',
            value: `${formatCount(all)} per operation: ${formatCount(servers)} between servers, ${formatCount(clients)} with clients`,
          },
        ]
      : []),
  ];
}

/** The introduction to a run that tested little because most operations were not served, or none of one name succeeded. */
export interface MostlyUnserved {
  /** Says how many operations came to nothing, and out of how many. */
  readonly sentence: string;
  /** The reasons, as far as the history shows them, and what to change: a sentence each. */
  readonly more: readonly string[];
}

/** Errors that mean that the system could not serve an operation, as opposed to refusing it for a reason. */
const unserving: ReadonlySet<string> = new Set([
  'refused',
  'reset',
  'timeout',
  `error-${ErrorCode.timeout}`,
  `error-${ErrorCode.temporarilyUnavailable}`,
]);

const transportWords: Readonly<Record<string, string>> = {
  timeout: 'no answer came in time',
  refused: 'nobody listened at the node',
  reset: 'the connection broke',
};

const MAX_CAUSES = 3;
/** Minimum share of operations that must be served for a run to test much, even if all guarantees had their chances. */
const LEAST_SERVED = 1 / 20;
/** Minimum number of operations of one name of which one should have succeeded. */
const ENOUGH_TRIES = 10;
/** Minimum length in milliseconds of a standstill that can explain failed operations. */
const LONG_STALL_MS = 100;

/**
 * Returns the introduction; undefined where at least half of the operations were served and some of each name succeeded,
 * and for histories from elsewhere. Faults of many kinds at once keep nodes from serving most operations, and the others
 * may still test all that was promised: then there is no introduction either, unless the machine was too busy.
 */
export function mostlyUnserved(run: RunRecord): MostlyUnserved | undefined {
  const { plan, history, verdict, clusterKind, environment } = run;
  if (!plan) return undefined;
  const asked = history.operations.filter(({ final }) => !final);
  const unserved = asked.filter(isUnserved);
  if (unserved.length * 2 <= asked.length) return neverDone(asked);
  const isReal = clusterKind === 'docker' || clusterKind === 'processes';
  const busy = isReal ? stall(environment?.['stalls']) : undefined;
  const isTested =
    verdict.valid !== 'unknown' && asked.length - unserved.length >= asked.length * LEAST_SERVED;
  if (isTested && busy === undefined) return neverDone(asked);
  return {
    sentence: `Most operations were not served (${formatCount(unserved.length)} of ${formatCount(asked.length)}).`,
    more: [causes(unserved), busy, advice(clusterKind)].filter((one) => one !== undefined),
  };
}

/** An operation that never succeeds is seldom the fault of a network: its client may be wrong, or the address that it asks. */
function neverDone(asked: readonly Operation[]): MostlyUnserved | undefined {
  const hopeless = [...new Set(asked.map(({ f }) => f))]
    .map((f) => ({ f, tries: asked.filter((one) => one.f === f) }))
    .find(({ tries }) => tries.length >= ENOUGH_TRIES && tries.every(({ type }) => type !== 'ok'));
  if (!hopeless) return undefined;
  const { f, tries } = hopeless;
  return {
    sentence: `None of the ${formatCount(tries.length)} ${showText(f, 30)} operations succeeded.`,
    more: [causes(tries)],
  };
}

function isUnserved({ type, error }: Operation): boolean {
  return type === 'info' || (type === 'fail' && error !== undefined && unserving.has(error.kind));
}

function causes(unserved: readonly Operation[]): string {
  const counts = new Map<string, number>();
  for (const { error } of unserved) {
    const cause = error?.text?.split(';')[0] ?? transportWords[error?.kind ?? 'timeout'] ?? error?.kind ?? '';
    counts.set(cause, (counts.get(cause) ?? 0) + 1);
  }
  const all = [...counts].sort(([, a], [, b]) => b - a);
  const shown = all
    .slice(0, MAX_CAUSES)
    .map(([cause, count]) => `${showText(cause, 80)} (${formatCount(count)}×)`);
  const rest = all.length - shown.length;
  return `Why: ${shown.join(', ')}${rest > 0 ? ` and ${pluralize(rest, 'other reason')}` : ''}.`;
}

/** The longest standstill of the controller and of each node, from the run's environment. */
interface Measured {
  readonly controller?: { readonly longestMs: number };
  readonly nodes?: Readonly<Record<string, { readonly longestMs: number }>>;
}

/** Names the processes that stood still for longest, where heartbeats measured it. */
function stall(stalls: Value | undefined): string | undefined {
  const { controller, nodes = {} } = (stalls ?? {}) as Measured;
  const all = Object.entries({ ...(controller && { 'the controller': controller }), ...nodes });
  const long = all
    .filter(([, { longestMs }]) => longestMs >= LONG_STALL_MS)
    .sort(([, a], [, b]) => b.longestMs - a.longestMs)
    .slice(0, MAX_CAUSES);
  if (long.length === 0) return undefined;
  const list = long.map(
    ([name, { longestMs }]) => `${showText(name, 40)} for ${formatDuration(longestMs * 1e6)}`,
  );
  return `The machine was too busy: ${list.join(', ')} stood still.`;
}

function advice(cluster: RunRecord['clusterKind']): string | undefined {
  if (cluster === undefined) return undefined;
  return cluster === 'simulation'
    ? 'To test more: fewer or shorter faults (--faults, --fault-duration), smaller quorums (-o), or more patience (--operation-timeout).'
    : 'If the machine is too busy: more patience (--operation-timeout), a smaller --rate, fewer --nodes, or nothing else beside it. If not: fewer or shorter faults.';
}
