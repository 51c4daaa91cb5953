// A thread that runs random plans of experiments.
import { experimentNamed } from '../../experiments/registry.js';
import { lookAtPlan, type PlanLook } from '../search/experiment/run-experiment.js';

/** A random plan of an experiment. */
export interface PlanTask {
  readonly experiment: string;
  readonly seed: string;
}

export default async function run({ experiment, seed }: PlanTask): Promise<PlanLook> {
  return lookAtPlan(experimentNamed(experiment), seed);
}
