// The stages that follow execution: checking a stored history, and reporting. Each one reads only the run's directory,
// so it can be repeated later.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Deadline } from '../api/checker.js';
import type { Plan } from '../api/plan.js';
import type { Target } from '../api/target.js';
import type { Verdict } from '../api/verdict.js';
import { shortPath, writeFileAtomic } from '../base/files.js';
import { measureImpact } from '../check/system/impact.js';
import type { TracedMessage } from '../cluster/simulation/message-trace.js';
import { readHistory } from '../history/formats/jsonl.js';
import type { History, LeaderSample } from '../history/operation.js';
import type { Catalog } from './catalog.js';
import { checkRun, checkWithoutModules } from './check-run.js';
import { firstFinalProcess } from './controller/session.js';
import { executeRun } from './execute-run.js';
import { leadersIn } from './leaders.js';
import { loggedMessages } from './message-log.js';
import { readNodeLogs, type Span } from './node-logs.js';
import type { RunRecord, RunReportContext, TracedMoments } from './record.js';
import type { RunEnvironment, RunFolder } from './run-folder.js';
import { nonDefaultOptions } from './run-summary.js';
import { traceMessages } from './trace-messages.js';
import { commandForRun, missingDefinitions } from './trust.js';

/**
 * Checks the history of a run and stores the verdict. A verdict reached without the run's modules is not stored, and one
 * that timed out does not replace an earlier one.
 */
export async function checkStage(
  folder: RunFolder,
  plan: Plan,
  catalog: Catalog,
  deadline?: Deadline,
): Promise<{ history: History; verdict: Verdict }> {
  const history = await readHistory(folder.historyFile);
  if (missingDefinitions(plan, catalog).length > 0) {
    return { history, verdict: checkWithoutModules(history, plan, folder.readVerdict(), catalog, deadline) };
  }
  const stalls = folder.readEnvironment()?.stalls;
  const checked = checkRun(history, plan, folder.readGroundTruth(), { catalog, stalls, deadline });
  const impact = measureImpact(
    history,
    leadersOf(folder, history, catalog.target(plan.target)),
    firstFinalProcess(plan),
  );
  const verdict = { ...checked, ...(impact && { impact }) };
  const isPartial = verdict.results.some(({ reason }) => reason?.kind === 'timeout');
  if (!isPartial || !existsSync(folder.verdictFile)) folder.writeVerdict(plan, verdict, catalog.targets);
  return { history, verdict };
}

/** Returns the successive leaders of each shard. Only replicas report them in their logs. */
function leadersOf(folder: RunFolder, history: History, target: Target): (readonly LeaderSample[])[] {
  if (history.leaders) return [history.leaders];
  return target.nodes || history.faults.length === 0 ? [] : leadersIn(readNodeLogs(folder.logs));
}

/** Assembles the record that reporters receive. */
export function runRecordOf(
  folder: RunFolder,
  plan: Plan,
  history: History,
  verdict: Verdict,
  environment: RunEnvironment | undefined,
  catalog: Catalog,
): RunRecord {
  const { checkpoints: _checkpoints, ...shown } = environment ?? {};
  const target = catalog.targets.find(({ name }) => name === plan.target);
  const schedule = folder.readSchedule();
  return {
    title: `${plan.target} · ${plan.workload}`,
    ...(target?.probes && { probes: target.probes }),
    ...(schedule && { schedule: schedule.steps }),
    plan,
    nonDefaultOptions: nonDefaultOptions(target, plan.nodes.length, plan.options),
    history,
    verdict,
    replay: commandForRun('replay', folder.path, plan, catalog),
    runPath: shortPath(folder.path),
    ...(environment && {
      clusterKind: environment.cluster,
      historyHash: environment.historyHash,
      environment: shown,
    }),
  };
}

/** Passes a run to the catalog's reporters. Returns the first file that they wrote, or else the run's directory. */
export async function reportStage(
  folder: RunFolder,
  record: RunRecord,
  signal: AbortSignal | undefined,
  catalog: Catalog,
): Promise<string> {
  let firstFile: string | undefined;
  const context: RunReportContext = {
    directory: folder.path,
    write(name, text) {
      writeFileAtomic(join(folder.path, name), text);
      firstFile ??= join(folder.path, name);
    },
    withDetails: detailsLoader(folder, record, catalog, signal),
  };
  for (const reporter of catalog.reporters) await reporter.onRun?.(record, context);
  return firstFile ?? folder.path;
}

/** The time before and after an operation, in milliseconds, for which the lines of a shortened log are kept. */
const LOG_CONTEXT_MS = 500;

/** Returns the function `withDetails` for a run. After the signal is aborted, it no longer repeats simulations. */
export function detailsLoader(
  folder: RunFolder,
  record: RunRecord,
  catalog: Catalog,
  signal?: AbortSignal,
): RunReportContext['withDetails'] {
  async function messagesAround(plan: Plan, moments: TracedMoments): Promise<readonly TracedMessage[]> {
    if (existsSync(folder.messagesFile)) return loggedMessages(folder.messagesFile, moments, plan);
    const environment = folder.readEnvironment();
    if (!environment?.checkpoints) return [];
    // Messages are optional, so a report is still written if this version cannot repeat the run.
    return traceMessages(plan, moments, environment, signal, catalog).catch(() => []);
  }

  return async (select) => {
    const groundTruth = folder.readGroundTruth();
    const explanation = folder.readExplanation();
    const run = { ...record, ...(groundTruth && { groundTruth }), ...(explanation && { explanation }) };
    const moments = select?.(run);
    const spans = moments?.operations.map(({ invokedAt, endedAt }): Span => {
      const end = Number.isFinite(endedAt) ? endedAt : invokedAt;
      return [invokedAt / 1e6 - LOG_CONTEXT_MS, end / 1e6 + LOG_CONTEXT_MS];
    });
    const messages = moments && run.plan ? await messagesAround(run.plan, moments) : [];
    return { ...run, logs: readNodeLogs(folder.logs, spans), messages };
  };
}

/** Simulates a plan in a directory, checks it, and runs the reporters. */
export async function saveRun(
  folder: RunFolder,
  plan: Plan,
  replay: string,
  signal: AbortSignal | undefined,
  catalog: Catalog,
): Promise<void> {
  folder.empty();
  await executeRun({ plan, catalog, cluster: 'simulation', folder });
  await reportStage(folder, { ...(await readRunRecord(folder, catalog)), replay }, signal, catalog);
}

/** Reads a stored run and checks it. If its modules are not loaded, the stored verdict is used instead. */
export async function readRunRecord(
  folder: RunFolder,
  catalog: Catalog,
): Promise<RunRecord & { plan: Plan }> {
  const plan = folder.readPlan(catalog);
  const stored = missingDefinitions(plan, catalog).length > 0 ? folder.readVerdict() : undefined;
  const { history, verdict } = stored
    ? { history: await readHistory(folder.historyFile), verdict: stored }
    : await checkStage(folder, plan, catalog);
  return { ...runRecordOf(folder, plan, history, verdict, folder.readEnvironment(), catalog), plan };
}
