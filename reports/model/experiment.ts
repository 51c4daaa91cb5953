// Describes an experiment: what it is expected to show, what a run of it showed, and the final state of its replicas.

import type { Anomaly } from '../../src/api/anomaly.js';
import type { ClusterKind } from '../../src/api/cluster.js';
import type { Experiment, Never, Shows } from '../../src/api/experiment.js';
import { compareNames, groupBy } from '../../src/base/collections.js';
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
import { inlineTitle } from './guarantees.js';
import { capitalize, listAll, present } from './phrases.js';

/** The final values of a key, each with the replicas that store it. There are several if the replicas diverged. */
export interface FinalKey {
  readonly key: string;
  readonly finalValues: readonly { readonly value: Value; readonly nodes: readonly string[] }[];
}

/** The final values of a few keys. */
export interface FinalState {
  /** The keys, starting with those on which replicas diverged. */
  readonly keys: readonly FinalKey[];
  /** Number of omitted keys. */
  readonly more: number;
}

/** The results of an experiment. */
export interface PerformedExperiment {
  readonly run: ExperimentRun;
  /** Path of the report in the store. */
  readonly report: string;
  readonly attempts: number;
  readonly slowness: number;
  readonly cluster: ClusterKind;
  readonly nodes: number;
  readonly campaign: CampaignOutcome | undefined;
  readonly asExpected: boolean;
}

const MAX_DESCRIBED_OPERATIONS = 3;
const MAX_KEYS = 4;
const MAX_VALUE_LENGTH = 40;

/** Describes what a design is expected to show. */
export function describeExpectation(shows: Shows): string {
  return 'what' in shows ? shows.what : `${shows.kinds.join(' or ')} (${inlineTitle(shows.guarantee)})`;
}

/** Describes a guarantee or invariant that a design must never violate. */
export function describeInvariant(never: Never): string {
  return typeof never === 'string'
    ? inlineTitle(never)
    : `the invariant that this never happens: ${never.what}`;
}

/** Returns the anomaly that best illustrates a run: one that must never occur, or else the expected one. */
export function mainAnomaly(
  { shows }: Experiment,
  { verdict, violated }: ExperimentRun,
): Anomaly | undefined {
  const anomalies = verdict.results.flatMap((result) => result.anomalies);
  if (violated.length > 0) return anomalies.find(({ guarantee }) => violated.includes(guarantee));
  if (!shows) return undefined;
  if ('kinds' in shows) return anomalies.find(({ kind }) => shows.kinds.includes(kind));
  // The operations behind an observation are more informative than the anomalies that it is derived from.
  if (shows.shownBy) return undefined;
  return anomalies.find(({ guarantee }) => shows.guarantees?.includes(guarantee));
}

/** Explains a run of an experiment: its anomaly or the operations behind its observation, and the final state. */
export function explainExperiment(experiment: Experiment, run: ExperimentRun): Sentence[] {
  const anomaly = mainAnomaly(experiment, run);
  const operations = illustrativeOperations(experiment, run, anomaly);
  const omitted = operations.length - MAX_DESCRIBED_OPERATIONS;
  return present([
    anomaly && explainAnomaly(anomaly, run.history).sentence,
    ...operations.slice(0, MAX_DESCRIBED_OPERATIONS).map((operation) => {
      const { actor, summary, outcome, time, node } = describeOperation(operation);
      return say`${capitalize(actor)}${node && ` at ${node}`}: ${valuePart(summary)} (${outcome}, ${time}).`;
    }),
    omitted > 0 && say`The same applies to ${pluralize(omitted, 'more operation')}.`,
    describeFinalState(finalState(run.history)),
  ]);
}

/** Returns the operations behind an observation or, for diverged replicas, the writes of their values. */
function illustrativeOperations(
  { shows }: Experiment,
  { history, verdict, shown, violated }: ExperimentRun,
  anomaly: Anomaly | undefined,
): readonly Operation[] {
  if (anomaly?.kind === 'diverged-replicas') {
    return history.operations.filter(({ index, f }) => f !== 'inspect' && anomaly.operations.includes(index));
  }
  if (anomaly) return [];
  const invariant = violated.find((never) => typeof never !== 'string');
  const observation = invariant ?? (shown && shows && 'what' in shows ? shows : undefined);
  return observation?.shownBy?.(history, { verdict, logs: [] }) ?? [];
}

/** Returns the values that replicas store after all faults have healed. Long values are truncated. */
export function finalState({ operations }: History): FinalState {
  const inspections = inspectionsOf(operations);
  const names = [...new Set(inspections.flatMap(({ values }) => [...values.keys()]))].sort(compareNames);
  const keys = names.map((key): FinalKey => {
    const replicas = inspections
      .filter(({ elsewhere }) => !elsewhere.has(key))
      .map(({ node = '', values }) => ({ node, value: values.get(key) ?? null }));
    const finalValues = [...groupBy(replicas, ({ value }) => JSON.stringify(value))].map(([json, group]) => {
      const value = group[0]?.value ?? null;
      return {
        value: json.length <= MAX_VALUE_LENGTH ? value : showValue(value, MAX_VALUE_LENGTH),
        nodes: group.map(({ node }) => node),
      };
    });
    return { key, finalValues };
  });
  const shown = [
    ...keys.filter(({ finalValues }) => finalValues.length > 1),
    ...keys.filter(({ finalValues }) => finalValues.length === 1),
  ].slice(0, MAX_KEYS);
  return { keys: shown, more: keys.length - shown.length };
}

/**
 * Describes the final state: `Final state: n1 has x=2, but n2 and n3 have x=3; all 3 replicas have y=4.` Returns
 * undefined if the replicas are empty or were not inspected.
 */
export function describeFinalState({ keys, more }: FinalState): Sentence | undefined {
  const [first] = keys;
  if (!first) return undefined;
  const replicas = first.finalValues.reduce((sum, { nodes }) => sum + nodes.length, 0);
  const entry = (key: string, value: Value): Part => valuePart(formatKeyValue(key, value, MAX_VALUE_LENGTH));
  const clauses = keys
    .filter(({ finalValues }) => finalValues.length > 1)
    .map(({ key, finalValues }) => {
      const versions = finalValues.map(
        ({ value, nodes }) =>
          say`${listAll(nodes.map((node) => showName(node)))} ${nodes.length === 1 ? 'has' : 'have'} ${entry(key, value)}`,
      );
      return joinClauses(versions, ', ', ', but ');
    });
  const agreed = keys.flatMap(({ key, finalValues: [only, second] }) =>
    only && !second ? [entry(key, only.value)] : [],
  );
  if (agreed.length > 0) clauses.push(say`all ${pluralize(replicas, 'replica')} have ${enumerate(agreed)}`);
  if (more > 0) clauses.push(say`${pluralize(more, 'more key is', 'more keys are')} not shown`);
  return say`Final state: ${joinClauses(clauses, '; ', '; ')}.`;
}

function joinClauses(clauses: readonly Sentence[], separator: string, lastSeparator: string): Sentence {
  return clauses.flatMap((clause, index) =>
    index === 0 ? clause : say`${index === clauses.length - 1 ? lastSeparator : separator}${clause}`,
  );
}

/** Returns the description of an experiment for `splitbrain experiment --json`. */
export function listedExperiment(experiment: Experiment) {
  const { id, design, description, target, workload, nodes, options, bugs = [], shows, never } = experiment;
  return {
    id,
    design,
    description,
    ...(shows && { shows: describeExpectation(shows) }),
    never: never.map(describeInvariant),
    ...{ target, workload, nodes, options, bugs },
  };
}

/** Returns the outcome of an experiment for `splitbrain experiment SL1 --json`. */
export function experimentOutcome(
  experiment: Experiment,
  { run, report, attempts, slowness, cluster, nodes, campaign, asExpected }: PerformedExperiment,
): ExperimentOutcome {
  const anomaly = mainAnomaly(experiment, run);
  return {
    ...listedExperiment(experiment),
    nodes,
    cluster,
    asExpected,
    witness: {
      shown: run.shown,
      violated: run.violated.map(describeInvariant),
      unexercised: run.unexercised.map(describeInvariant),
      report,
      ...(anomaly && { anomaly: plainText(explainAnomaly(anomaly, run.history).sentence) }),
      explanation: explainExperiment(experiment, run).map(plainText),
      finalState: finalState(run.history),
      attempts,
      slowness,
    },
    ...(campaign && {
      random: {
        seeds: campaign.seeds,
        shown: campaign.shown,
        unexercised: campaign.unexercised.map(describeInvariant),
        ...(campaign.first !== undefined && { first: campaign.first }),
        ...(campaign.violated && {
          violated: {
            seed: campaign.violated.plan.seed,
            what: campaign.violated.violated.map(describeInvariant),
          },
        }),
      },
    }),
  };
}
