import { readFileSync, statSync } from 'node:fs';
import type { KnownFaults } from '../api/fault.js';
import type { Plan } from '../api/plan.js';
import { parsePlan } from '../plan/parse-plan.js';
import { isRunFile, RunFolder } from './run-folder.js';

/**
 * Returns the plan at a path. The folder of a run, or one of its files, stands for the plan of that run; any other file must
 * be a plan itself.
 * @param onLeftOut called for each optional file of a run that is damaged
 * @param known the faults that the plan may have
 * @throws NoRunError if there is no run at the path; PlanError if the file is not a plan
 */
export function planAt(
  path: string,
  onLeftOut?: (text: string) => void,
  known?: KnownFaults,
): { readonly plan: Plan; readonly run?: RunFolder } {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() && !isRunFile(path)) {
    return { plan: parsePlan(readFileSync(path, 'utf8'), known) };
  }
  const run = RunFolder.open(path, onLeftOut);
  return { plan: run.readPlan(known), run };
}
