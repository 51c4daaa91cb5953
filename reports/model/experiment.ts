import type { Anomaly } from '../../src/api/anomaly.js';
import type { ClusterKind } from '../../src/api/cluster.js';
import type { Experiment, Never, Shows } from '../../src/api/experiment.js';
import { compareNames } from '../../src/base/collections.js';
import { showName } from '../../src/base/escape.js';
import { pluralize } from '../../src/base/format.js';
import { enumerate, type Part, plainText, say, type Sentence, valuePart } from '../../src/base/sentence.js';
import { inspectionsOf } from '../../src/check/core/inspection.js';
import { describeOperation, formatKeyValue, showValue } from '../../src/history/describe.js';
import type { Value } from '../../src/history/event.js';
import type { History, Operation } from '../../src/history/operation.js';
import type { CampaignOutcome, ExperimentRun } from '../../src/search/experiment/run-experiment.js';
import type { ExperimentOutcome } from '../../src/search/store/experiment-outcomes.js';
import { explainAnomaly } from './anomalies.js';
import { inSentence, titleOf } from './guarantees.js';

/** Says in a few words what a design must show. */
export function showsWords(shows: Shows): string {
  return 'what' in shows
    ? shows.what
    : `${shows.kinds.join(' or ')} (${inSentence(titleOf(shows.guarantee))})`;
}

/** Says in a few words what a design must never show. */
export function neverWords(never: Never): string {
  return typeof never === 'string'
    ? inSentence(titleOf(never))
    : `the rule that this never happens: ${never.what}`;
}

/**
 * Returns the anomaly of a run that says most about its experiment: one that must never happen, if there is one,
 * otherwise the one that must be shown.
 */
export function mostTellingAnomaly(
  { shows }: Experiment,
  { verdict, broken }: ExperimentRun,
): Anomaly | undefined {
  const anomalies = verdict.results.flatMap((result) => result.anomalies);
  if (broken.length > 0) return anomalies.find(({ guarantee }) => broken.includes(guarantee));
  if (!shows) return undefined;
  if ('kinds' in shows) return anomalies.find(({ kind }) => shows.kinds.includes(kind));
  // The operations behind an observation say more than the anomalies that it was derived from.
  if (shows.shownBy) return undefined;
  return anomalies.find(({ guarantee }) => shows.guarantees?.includes(guarantee));
}

/** Maximum number of operations that are described, each in a sentence. */
const MAX_OPERATIONS = 3;

/**
 * Tells what a run of an experiment showed, with keys and values: the anomaly, or the operations behind another observation, and
 * the final state of each replica.
 */
export function experimentStory(experiment: Experiment, run: ExperimentRun): readonly Sentence[] {
  const { history } = run;
  const anomaly = mostTellingAnomaly(experiment, run);
  const held = heldSentence(heldValues(history));
  const told = anomaly ? [explainAnomaly(anomaly, history).sentence] : [];
  return [...told, ...named(operationsToTell(experiment, run)), ...(held ? [held] : [])];
}

/** Returns the operations behind an observation. For replicas that differ, these are the writes of the values that they hold. */
function operationsToTell(experiment: Experiment, run: ExperimentRun): readonly Operation[] {
  const anomaly = mostTellingAnomaly(experiment, run);
  const { history, verdict, shown, broken } = run;
  if (anomaly?.kind === 'diverged-replicas') {
    return history.operations.filter(({ index, f }) => f !== 'inspect' && anomaly.operations.includes(index));
  }
  const { shows } = experiment;
  const rules = broken.filter((one) => typeof one !== 'string');
  const seen = rules[0] ?? (shown && shows && 'what' in shows ? shows : undefined);
  return anomaly ? [] : (seen?.shownBy?.(history, { verdict, logs: [] }) ?? []);
}

/** Describes operations, such as `Client 0 at n1: write x=2 (ok, 1.100–1.104 s).` */
function named(operations: readonly Operation[]): readonly Sentence[] {
  const sentences = operations.slice(0, MAX_OPERATIONS).map((operation) => {
    const { actor: who, node: where, summary: what, outcome, time: when } = describeOperation(operation);
    const opening = who.charAt(0).toUpperCase() + who.slice(1);
    return say`${opening}${where && ` at ${where}`}: ${valuePart(what)} (${outcome}, ${when}).`;
  });
  const left = operations.length - sentences.length;
  return left > 0 ? [...sentences, say`The same holds for ${pluralize(left, 'more operation')}.`] : sentences;
}

/** A final value of a key and the replicas that hold it. */
export interface Holders {
  readonly value: Value;
  readonly nodes: readonly string[];
}

/** All final values of a key; more than one where replicas differ. */
export interface HeldKey {
  readonly key: string;
  readonly held: readonly Holders[];
}

/** Final values of some keys. */
export interface HeldValues {
  /** The keys, first those on which replicas differ. */
  readonly keys: readonly HeldKey[];
  /** Number of keys that are left out. */
  readonly more: number;
}

/** Maximum number of keys that are shown, and of characters of each value. */
const MAX_KEYS = 4;
const VALUE_LENGTH = 40;

/**
 * Returns the values that replicas hold at the end, when all faults have healed and writes have ended. Long values are
 * shortened, and most keys are left out.
 */
export function heldValues({ operations }: History, mostKeys = MAX_KEYS): HeldValues {
  const looks = inspectionsOf(operations);
  const names = [...new Set(looks.flatMap(({ values }) => [...values.keys()]))].sort(compareNames);
  const keys = names.map((key) => {
    const held = new Map<string, Holders & { readonly nodes: string[] }>();
    for (const { node = '', values, elsewhere } of looks) {
      if (elsewhere.has(key)) continue;
      const value = values.get(key) ?? null;
      const text = JSON.stringify(value);
      const same = held.get(text);
      if (same) same.nodes.push(node);
      else held.set(text, { value: bounded(value), nodes: [node] });
    }
    return { key, held: [...held.values()] };
  });
  const differing = keys.filter(({ held }) => held.length > 1);
  const shown = [...differing, ...keys.filter(({ held }) => held.length === 1)].slice(0, mostKeys);
  return { keys: shown, more: keys.length - shown.length };
}

/** Returns a value, or the beginning of its text where it is long. */
function bounded(value: Value): Value {
  return JSON.stringify(value).length <= VALUE_LENGTH ? value : showValue(value, VALUE_LENGTH);
}

/**
 * Describes final values: `In the end n1 holds x=2, but n2 and n3 hold x=3; all 3 replicas hold y=4.` Returns undefined
 * where replicas hold nothing or their state is unknown.
 */
export function heldSentence({ keys, more }: HeldValues): Sentence | undefined {
  const [first] = keys;
  if (!first) return undefined;
  const replicas = first.held.reduce((sum, { nodes }) => sum + nodes.length, 0);
  const shown = (key: string, value: Value): Part => valuePart(formatKeyValue(key, value, VALUE_LENGTH));
  const clauses = keys
    .filter(({ held }) => held.length > 1)
    .map(({ key, held }) =>
      joined(
        held.map(({ value, nodes }) => {
          const who = enumerate(nodes.map((node) => showName(node)));
          return say`${who} ${nodes.length === 1 ? 'holds' : 'hold'} ${shown(key, value)}`;
        }),
        ', but ',
      ),
    );
  const same = keys.flatMap(({ key, held: [all, other] }) => (all && !other ? [shown(key, all.value)] : []));
  if (same.length > 0) clauses.push(say`all ${pluralize(replicas, 'replica')} hold ${enumerate(same)}`);
  if (more > 0) clauses.push(say`${pluralize(more, 'more key')} ${more === 1 ? 'is' : 'are'} not shown`);
  return say`In the end ${joined(clauses, '; ', '; ')}.`;
}

function joined(clauses: readonly Sentence[], last: string, separator = ', '): Sentence {
  return clauses.flatMap((clause, index) =>
    index === 0 ? clause : say`${index === clauses.length - 1 ? last : separator}${clause}`,
  );
}

/** Returns the description of an experiment for programs: a line of `splitbrain experiment --json`. */
export function listedExperiment({
  id,
  design,
  description: explanation,
  target,
  workload,
  nodes,
  ...rest
}: Experiment) {
  const { options, bugs = [], shows, never } = rest;
  return {
    id,
    design,
    explanation,
    ...(shows && { shows: showsWords(shows) }),
    never: never.map(neverWords),
    target,
    workload,
    nodes,
    options,
    bugs,
  };
}

/** The results of an experiment. */
export interface PerformedExperiment {
  readonly run: ExperimentRun;
  /** Path of the report in the store. */
  readonly report: string;
  readonly tries: number;
  readonly slowness: number;
  readonly cluster: ClusterKind;
  readonly nodes: number;
  readonly campaign: CampaignOutcome | undefined;
  readonly asSaid: boolean;
}

/** Returns the outcome of an experiment for programs: a line of `splitbrain experiment SL1 --json`. */
export function experimentOutcome(
  experiment: Experiment,
  { run, report, tries, slowness, cluster, nodes, campaign, asSaid }: PerformedExperiment,
): ExperimentOutcome {
  const anomaly = mostTellingAnomaly(experiment, run);
  return {
    ...listedExperiment(experiment),
    nodes,
    cluster,
    asSaid,
    witness: {
      shown: run.shown,
      broken: run.broken.map(neverWords),
      unproven: run.unproven.map(neverWords),
      report,
      ...(anomaly && { anomaly: plainText(explainAnomaly(anomaly, run.history).sentence) }),
      explanation: experimentStory(experiment, run).map(plainText),
      held: heldValues(run.history),
      tries,
      slowness,
    },
    ...(campaign && {
      random: {
        seeds: campaign.seeds,
        shown: campaign.shown,
        unproven: campaign.unproven.map(neverWords),
        ...(campaign.first !== undefined && { first: campaign.first }),
        ...(campaign.broken && {
          broken: { seed: campaign.broken.plan.seed, what: campaign.broken.broken.map(neverWords) },
        }),
      },
    }),
  };
}
