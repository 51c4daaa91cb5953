import type { ClusterKind } from '../../src/api/cluster.js';
import type { Experiment } from '../../src/api/experiment.js';
import { plainText } from '../../src/base/sentence.js';
import type { ExperimentOutcome } from '../../src/run/store/experiment-outcomes.js';
import type { CampaignOutcome, ExperimentRun } from '../../src/search/experiment/run-experiment.js';
import { explainAnomaly } from '../run/words/explain-anomaly.js';
import { heldValues } from './held-values.js';
import { mostTellingAnomaly } from './most-telling-anomaly.js';
import { experimentStory } from './story.js';
import { neverWords, showsWords } from './words.js';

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
