import type { Plan } from '../../src/api/plan.js';
import { groupBy } from '../../src/base/collections.js';
import { showName } from '../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../src/base/format.js';
import { guarantees } from '../../src/check/pipeline/registry.js';
import { showKey, showValue } from '../../src/history/describe.js';
import type { PlanSize } from '../../src/plan/edit-plan.js';
import { insufficientEvidence } from '../../src/search/campaign/evidence.js';
import { matchesKnownFailure } from '../../src/search/campaign/failure.js';
import type { CampaignRecord, Counterexample, SavedFailure } from '../../src/search/campaign/record.js';
import type { StopReason } from '../../src/search/campaign/shrink.js';
import {
  failuresByFrequency,
  type FailureTally,
  newFailures,
  type Outcomes,
  type Tally,
} from '../../src/search/campaign/tally.js';
import { describeFault } from './faults.js';
import { inSentence, titleOf } from './guarantees.js';
import { violatedWords } from './verdict.js';

/** Returns the position of a guarantee in verdicts. */
const placeOf = (name: string): number => (guarantees as readonly string[]).indexOf(name);

/** Maximum number of violated guarantees named in a campaign's answer, and for each of several targets. */
const MAX_BESIDE = 4;
const MAX_BESIDE_EACH = 2;

/** The part of a campaign's results that its answer is about. */
type Results = Pick<CampaignRecord, 'campaign' | 'tally' | 'complete'>;

/** Returns a summary of a campaign in a sentence or two. */
export function campaignAnswer(results: Results): string {
  const { seeds, failures, cells, canaries } = results.tally;
  const broken = Object.values(cells).reduce((sum, { invalid }) => sum + invalid, 0);
  const all = Object.keys(failures).length;
  const fresh = newFailures(results.tally).length;
  const failed = `${formatCount(broken)} of ${pluralize(seeds, 'seed')} failed`;
  if (fresh > 0) {
    return fresh === all
      ? `${failed}.`
      : `${failed}: ${pluralize(fresh, 'new failure')}, and ${formatCount(all - fresh)} known.`;
  }
  if (canaries.planted > 0 && canaries.reported === 0) {
    return `No seed failed, but nor did any of the ${pluralize(canaries.planted, 'canary', 'canaries')}: a planted bug would not be found.`;
  }
  if (seeds === 0) return 'No seed was run.';
  const doubt = doubtWords(results);
  if (all > 0) return `${failed}, all in known ways${doubt}.`;
  if (!results.complete) return `None of the ${pluralize(seeds, 'seed')} that ended failed${doubt}.`;
  if (doubt !== '') return `No seed failed${doubt}.`;
  const violated = besideWords(results);
  if (violated !== '') return `Nothing promised was broken in ${pluralize(seeds, 'seed')}. ${violated}`;
  return seeds === 1 ? 'The seed kept every promise.' : `All ${formatCount(seeds)} seeds kept every promise.`;
}

/** Names the guarantees that were violated but not promised, for each target if there are several; empty if there are none. */
function besideWords({ campaign, tally }: Results): string {
  const targets = groupBy(campaign.cells, ({ settings }) => settings.target);
  if (targets.size < 2)
    return violatedWords(violatedIn(Object.values(tally.cells)), 'promised', MAX_BESIDE) ?? '';
  return [...targets]
    .flatMap(([target, cells]) => {
      const violated = violatedIn(cells.map(({ name }) => tally.cells[name]));
      return violatedWords(violated, `promised by ${target}`, MAX_BESIDE_EACH) ?? [];
    })
    .join(' ');
}

/** Says how to get the runs that violate a guarantee which was not promised; undefined if there are none. */
export function besideHint({ tally }: Results): string | undefined {
  const [first] = violatedIn(Object.values(tally.cells));
  return (
    first &&
    `What was not promised is looked for in few seeds, which are not kept. To get such a run, add --require ${showName(first)}.`
  );
}

/** Returns the guarantees that were violated in some cells but not promised, in the order of verdicts. */
const violatedIn = (cells: readonly (Outcomes | undefined)[]): string[] =>
  [...new Set(cells.flatMap((cell) => Object.keys(cell?.unclaimedViolations ?? {})))].sort(
    (a, b) => placeOf(a) - placeOf(b),
  );

/** Returns the end of a sentence that says why a campaign without new failures is unknown; empty if it is not. */
function doubtWords({ tally: { cells, seeds }, complete }: Results): string {
  if (!complete) return ', but the campaign is incomplete';
  const unknown = Object.values(cells).reduce((sum, one) => sum + one.unknown, 0);
  if (unknown > 0) return `; ${formatCount(unknown)} of ${formatCount(seeds)} could not be judged`;
  const thin = thinIn(cells);
  return thin.length > 0
    ? `, but all together there is too little evidence for ${thin.slice(0, 4).join(', ')}`
    : '';
}

/** Says in a sentence which seeds a campaign left out, and why; undefined if it ran them all. */
export function leftOutWords({
  complete,
  stoppedAfter,
  incompleteShards: lacking,
}: Pick<CampaignRecord, 'complete' | 'stoppedAfter' | 'incompleteShards'>): string | undefined {
  if (lacking) {
    const { count, missing, interrupted: cutOff } = lacking;
    const shards = (numbers: readonly number[], one: string, several: string): string | false =>
      numbers.length > 0 &&
      `${numbers.length === 1 ? 'Shard' : 'Shards'} ${listed(numbers)} of ${formatCount(count)} ${numbers.length === 1 ? one : several}.`;
    const sentences = [
      shards(missing, 'is missing', 'are missing'),
      shards(
        cutOff,
        'was cut off: only its seeds that had ended count',
        'were cut off: only their seeds that had ended count',
      ),
    ];
    return sentences.filter((sentence) => sentence !== false).join(' ');
  }
  if (!complete) return 'The campaign was cut off: only the seeds that had ended count.';
  if (stoppedAfter === undefined) return undefined;
  return `The campaign stopped after ${pluralize(stoppedAfter, 'new failure')}, as asked.`;
}

const listed = (numbers: readonly number[]): string =>
  numbers.length < 2 ? numbers.join() : `${numbers.slice(0, -1).join(', ')} and ${numbers.at(-1)}`;

/** Says where a campaign's runs took place: `simulated`, or `on docker`. */
export function runPlace({ cells }: CampaignRecord['campaign']): string {
  const kinds = [...new Set(cells.map(({ settings }) => settings.cluster))];
  return kinds.every((kind) => kind === 'simulation') ? 'simulated' : `on ${kinds.join(' and ')}`;
}

/** Says how a real cluster's failure was reproduced, there and in simulation; undefined for campaigns in simulation. */
export function searchWords({ search, reruns: again }: SavedFailure): string | undefined {
  const there =
    again &&
    `Run on the cluster again, ${formatCount(again.failed)} of ${pluralize(again.of, 'run')} failed in the same way.`;
  const words = [there, search && simulationWords(search)].filter((part) => part !== undefined);
  return words.length > 0 ? words.join(' ') : undefined;
}

function simulationWords(search: NonNullable<SavedFailure['search']>): string {
  if (search.found)
    return `Seen again in simulation: schedule ${formatCount(search.schedules)} of the same plan.`;
  return `Not seen in simulation, in ${pluralize(search.schedules, 'schedule')} of the same plan: it may need more of them, or something that only the real cluster has.`;
}

/** Lists the guarantees and faults with too little evidence in some cell, each once. */
export function thinIn(cells: Tally['cells']): string[] {
  return [...new Set(Object.values(cells).flatMap(({ evidence }) => insufficientEvidence(evidence)))];
}

/** Names a failure in a few words. */
export function failureTitle({ failure, crash }: FailureTally): string {
  if (!failure) return `crash: ${crash ?? 'no reason was given'}`;
  return `${failure.kind} (${inSentence(titleOf(failure.guarantee))})`;
}

/** Number of seeds below which the rule of three does not hold. */
const FEW_SEEDS = 30;

/** Says which failures a campaign without failures cannot exclude, by the rule of three. */
export function ruleOfThree(seeds: number): string {
  if (seeds < FEW_SEEDS) return 'These are few seeds: even frequent failures may have been missed';
  return `Failures in fewer than 1 of ${formatCount(Math.floor(seeds / 3))} seeds may have been missed (at 95 % confidence)`;
}

/** Groups the failures by kind, the most frequent first. */
export function kindsByFrequency(tally: Tally): readonly KindOfFailure[] {
  const kinds = new Map<string, { seeds: number; failures: FailureTally[] }>();
  for (const failure of failuresByFrequency(tally)) {
    const kind = failure.failure?.kind ?? 'crash';
    const known = kinds.get(kind) ?? { seeds: 0, failures: [] };
    kinds.set(kind, {
      seeds: known.seeds + failure.seeds,
      failures: [...known.failures, failure],
    });
  }
  return [...kinds]
    .map(([kind, about]) => ({ kind, ...about }))
    .sort((a, b) => b.seeds - a.seeds || (a.kind < b.kind ? -1 : 1));
}

/** The failures of one kind. */
export interface KindOfFailure {
  /** Kind of the anomaly, or `crash`. */
  readonly kind: string;
  /** Number of seeds that showed it; a seed with two failures of this kind counts twice. */
  readonly seeds: number;
  /** The failures, the most frequent first. */
  readonly failures: readonly FailureTally[];
}

/** Returns the kept run of a failure, if there is one. */
export function keptOf(failure: FailureTally, kept: readonly SavedFailure[]): SavedFailure | undefined {
  return kept.find((one) => one.failure === failure);
}

/** Describes the size of a plan: `2 operations by 1 client, 1 fault, 3 nodes`. */
export function sizeWords({ operations, clients, faults, nodes }: PlanSize): string {
  return `${pluralize(operations, 'operation')} by ${pluralize(clients, 'client')}, ${pluralize(faults, 'fault')}, ${pluralize(nodes, 'node')}`;
}

/** Describes a failure in plain lines: where and how often it happened, its proof, and the command that reproduces it. */
export function toldFailure(kept: SavedFailure): string[] {
  const { failure, command, counterexample: shrunk } = kept;
  const { cell, seeds, smallest } = failure;
  return [
    `${failureTitle(failure)} in ${cell}: ${pluralize(seeds, 'seed')}, the smallest ${smallest.seed}.`,
    knownWords(failure),
    searchWords(kept),
    shrunk?.explanation,
    shrunk && `Shrunk to ${sizeWords(shrunk.size)}${shrinkingWords(shrunk)}: ${shrunk.command}`,
    command === '' ? undefined : command,
  ].filter((line) => line !== undefined);
}

/**
 * Returns remarks on a shrunk plan in brackets: how often it fails on a real cluster, and why shrinking ended early.
 * Empty where there are none.
 */
export function shrinkingWords({ stoppedBy: cutOffBy, failureRate: seen }: Counterexample): string {
  const words = [
    seen &&
      `${formatCount(seen.failed)} of ${pluralize(seen.of, 'run')} of it on the cluster failed in the same way`,
    cutOffBy && cutOffs[cutOffBy],
  ].filter((part) => part !== undefined);
  return words.length > 0 ? ` (${words.join('; ')})` : '';
}

const cutOffs: Readonly<Record<StopReason, string>> = {
  time: 'shrinking ran out of time, and may go further with more',
  runs: 'shrinking reached its maximum number of runs',
  interrupt: 'shrinking was interrupted',
};

/** Says until when a failure counts as known, or that it no longer does; undefined for a new one. */
export function knownWords({ known, overdue }: FailureTally): string | undefined {
  if (known) return `Known until ${known.until}: ${known.issue}`;
  return overdue && `Was known until ${overdue.until}, which is over: ${overdue.issue}`;
}

/**
 * Says which known failures a whole campaign did not show, a sentence for each. Failures of cells that the campaign does
 * not have are left out.
 */
export function notSeenWords({
  campaign,
  shard,
  tally,
  complete,
  stoppedAfter,
  knownFailures = [],
}: CampaignRecord): string[] {
  if (!complete || stoppedAfter !== undefined || shard.count > 1) return [];
  const failures = Object.values(tally.failures);
  return knownFailures.flatMap((known) => {
    const { cell, kind, crash, issue } = known;
    const cells = campaign.cells.filter(({ name }) => cell === undefined || name === cell);
    if (cells.length === 0 || failures.some((failure) => matchesKnownFailure(known, failure))) return [];
    const seeds = cell === undefined ? tally.seeds : seedsIn(tally, cell);
    const place = cell === undefined ? '' : ` of ${cell}`;
    return [
      `The known failure ${kind ?? `“${crash}”`} did not occur in ${pluralize(seeds, 'seed')}${place}. If it is mended, take it off the list: ${issue}`,
    ];
  });
}

function seedsIn({ cells }: Tally, name: string): number {
  const { valid, unknown, invalid } = cells[name] ?? { valid: 0, unknown: 0, invalid: 0 };
  return valid + unknown + invalid;
}

/** Maximum number of steps of a plan that is shown in full. */
const MAX_STEPS = 14;

/** Lists the steps of a small plan: `3.1 ms  client 0 at n2: write x=1`. Returns undefined for larger ones. */
export function planSteps({ clients, faults }: Plan): readonly string[] | undefined {
  const steps = [
    ...clients.flatMap(({ operations }, client) =>
      operations.map(({ atMs, node, f, key, value }) => {
        const argument = value === null ? '' : `=${showValue(value)}`;
        const what = key === undefined ? argument.slice(1) : `${showKey(key)}${argument}`;
        return { atMs, text: `client ${client} at ${showName(node)}: ${f} ${what}` };
      }),
    ),
    ...faults.map((fault) => ({
      atMs: fault.atMs,
      text: `${describeFault(fault.kind, fault)}, for ${formatDuration(fault.durationMs * 1e6)}`,
    })),
  ].sort((a, b) => a.atMs - b.atMs);
  if (steps.length > MAX_STEPS) return undefined;
  return steps.map(({ atMs, text }) => `${formatDuration(atMs * 1e6)}  ${text.trimEnd()}`);
}
