import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { guaranteeSchema } from '../../api/checker.js';
import type { Plan } from '../../api/plan.js';
import type { Verdict } from '../../api/verdict.js';
import { readHistory } from '../../history/jsonl.js';
import type { History } from '../../history/operation.js';
import { parseJson } from '../../history/parse-json.js';
import { checkWithoutModules } from '../check-without-modules.js';
import { checkRun } from '../judge-run.js';
import { RunFolder } from '../run-folder.js';
import { catalogForFile, missingDefinitions, namedIn } from '../trust.js';
import type { RunSummary } from './run-summary.js';

/** A run with the contents of all files in its folder. */
export interface LoadedRun {
  readonly summary: RunSummary;
  readonly plan: Plan;
  readonly history: History;
  readonly verdict: Verdict;
}

/**
 * Reads a whole run, and never loads a module. A run without a verdict is judged now, by what its target promises.
 * @throws PlanError, HistoryError or NoRunError when its files are not those of a run
 */
export async function loadRun(store: string, summary: RunSummary): Promise<LoadedRun> {
  const folder = new RunFolder(join(store, summary.path));
  const catalog = catalogForFile(namedIn(folder.path).modules);
  const plan = folder.readPlan(catalog);
  const history = existsSync(folder.historyFile)
    ? await readHistory(folder.historyFile)
    : { operations: [], faults: [], endedAt: 0, events: 0 };
  const verdict =
    readVerdict(folder.verdictFile) ??
    (missingDefinitions(plan, catalog).length > 0
      ? checkWithoutModules(history, plan, undefined, catalog)
      : checkRun(history, plan, undefined, { claimedOnly: true, catalog }));
  return { summary, plan, history, verdict };
}

/** Schema of the fields that a comparison needs. */
const verdictSchema = z.looseObject({
  valid: z.union([z.boolean(), z.literal('unknown')]),
  results: z.array(
    z.looseObject({
      guarantee: guaranteeSchema,
      holds: z.union([z.boolean(), z.literal('unknown')]),
      claim: z.looseObject({}).optional(),
      anomalies: z.array(z.looseObject({ kind: z.string() })),
      anomalyCount: z.number(),
      evidence: z.looseObject({ checked: z.number() }),
    }),
  ),
  faults: z.array(z.looseObject({ kind: z.string(), injected: z.number(), operations: z.number() })),
});

/** Reads a verdict; returns undefined where it is missing or cannot be understood. */
function readVerdict(file: string): Verdict | undefined {
  try {
    return verdictSchema.parse(parseJson(readFileSync(file, 'utf8'))) as unknown as Verdict;
  } catch {
    return undefined;
  }
}
