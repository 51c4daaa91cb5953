import type { Experiment } from '../../src/api/experiment.js';
import { pluralize } from '../../src/base/format.js';
import { say, type Sentence, valuePart } from '../../src/base/sentence.js';
import { describeOperation } from '../../src/history/describe-operation.js';
import type { Operation } from '../../src/history/operation.js';
import type { ExperimentRun } from '../../src/search/experiment/run-experiment.js';
import { explainAnomaly } from '../run/words/explain-anomaly.js';
import { heldSentence, heldValues } from './held-values.js';
import { mostTellingAnomaly } from './most-telling-anomaly.js';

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
    const { who, where, what, outcome, when } = describeOperation(operation);
    const opening = who.charAt(0).toUpperCase() + who.slice(1);
    return say`${opening}${where && ` at ${where}`}: ${valuePart(what)} (${outcome}, ${when}).`;
  });
  const left = operations.length - sentences.length;
  return left > 0 ? [...sentences, say`The same holds for ${pluralize(left, 'more operation')}.`] : sentences;
}
