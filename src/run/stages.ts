import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { picturedMoments } from '../../reports/diagram/scene.js';
import { renderReport } from '../../reports/html/run/page.js';
import { renderRunJunit } from '../../reports/junit.js';
import { renderRunMarkdown } from '../../reports/markdown.js';
import type { Deadline } from '../api/checker.js';
import type { Plan } from '../api/plan.js';
import type { Verdict } from '../api/verdict.js';
import { shortPath, writeFileAtomic } from '../base/files.js';
import { verdictSchema } from '../check/pipeline/verdict-schema.js';
import type { TracedMessage } from '../cluster/simulation/message-trace.js';
import { readHistory } from '../history/formats/jsonl.js';
import type { History } from '../history/operation.js';
import { parseJson } from '../history/parser.js';
import { builtIn, type Catalog } from './catalog.js';
import { checkRun, checkWithoutModules } from './check-run.js';
import { executeRun } from './execute-run.js';
import { loggedMessages } from './message-log.js';
import { readNodeLogs, type Span } from './node-logs.js';
import type { RunRecord } from './record.js';
import type { RunEnvironment, RunFolder } from './run-folder.js';
import { nonDefaultOptions } from './run-summary.js';
import { type TracedMoments, traceMessages } from './trace-messages.js';
import { commandForRun, missingDefinitions } from './trust.js';

/**
 * Judges the history of a run, and stores the verdict beside it. A partial verdict, made without the run's modules, is not stored;
 * one that timed out does not replace an earlier one.
 */
export async function checkStage(
  folder: RunFolder,
  plan: Plan,
  catalog: Catalog = builtIn,
  deadline?: Deadline,
): Promise<{ history: History; verdict: Verdict }> {
  const history = await readHistory(folder.historyFile);
  if (missingDefinitions(plan, catalog).length > 0) {
    return {
      history,
      verdict: checkWithoutModules(history, plan, storedVerdict(folder), catalog, deadline),
    };
  }
  const verdict = checkRun(history, plan, folder.readGroundTruth(), {
    catalog,
    stalls: folder.readEnvironment()?.stalls,
    deadline,
  });
  const isPartial = verdict.results.some(({ reason }) => reason?.kind === 'timeout');
  if (!isPartial || !existsSync(folder.verdictFile)) folder.writeVerdict(plan, verdict, catalog.targets);
  return { history, verdict };
}

/** The parts of a run from which its report is made. */
export function runRecordOf(
  folder: RunFolder,
  plan: Plan,
  history: History,
  verdict: Verdict,
  environment: RunEnvironment | undefined,
  catalog: Catalog = builtIn,
): RunRecord {
  // Checkpoints are for programs. People need only the hash.
  const { checkpoints: _checkpoints, ...shown } = environment ?? {};
  const target = catalog.targets.find(({ name }) => name === plan.target);
  const probes = target?.probes;
  const schedule = folder.readSchedule();
  return {
    title: `${plan.target} · ${plan.workload}`,
    ...(probes && { probes }),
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

/**
 * Writes the report of a run, and files for CI systems beside it. A simulation is repeated to see the messages around its
 * anomalies, unless the signal is aborted. Returns the path of the report.
 */
export async function reportStage(
  folder: RunFolder,
  record: RunRecord,
  signal?: AbortSignal,
  catalog: Catalog = builtIn,
): Promise<string> {
  const known = withFindings(folder, record);
  const messages = await messagesAround(folder, known, picturedMoments(known), signal, catalog);
  writeFileAtomic(folder.reportFile, renderReport({ ...known, messages }));
  writeFileAtomic(join(folder.path, 'junit.xml'), renderRunJunit(record));
  writeFileAtomic(join(folder.path, 'summary.md'), renderRunMarkdown(record));
  return folder.reportFile;
}

/** Time before and after an operation of an anomaly in which log lines may matter, in milliseconds. */
const AROUND_MS = 500;

/** Returns the spans of time that a report shows in detail. */
function momentsToTell(record: RunRecord): Span[] {
  return picturedMoments(record).operations.map(({ invokedAt, endedAt }) => {
    const until = Number.isFinite(endedAt) ? endedAt : invokedAt;
    return [invokedAt / 1e6 - AROUND_MS, until / 1e6 + AROUND_MS];
  });
}

/** Adds the other files of the run's folder to a record. */
export function withFindings(folder: RunFolder, record: RunRecord): RunRecord {
  const groundTruth = folder.readGroundTruth();
  const logs = readNodeLogs(folder.logs, momentsToTell(record));
  const explanation = folder.readExplanation();
  return { ...record, ...(groundTruth && { groundTruth }), ...(explanation && { explanation }), logs };
}

/** Returns the messages around some moments of a run, if it was a simulation or the harness carried them. */
export async function messagesAround(
  folder: RunFolder,
  { plan }: RunRecord,
  moments: TracedMoments,
  signal?: AbortSignal,
  catalog: Catalog = builtIn,
): Promise<readonly TracedMessage[]> {
  const environment = folder.readEnvironment();
  if (plan && existsSync(folder.messagesFile)) return loggedMessages(folder.messagesFile, moments, plan);
  if (!plan || !Array.isArray(environment?.checkpoints)) return [];
  try {
    return await traceMessages(plan, moments, environment, signal, catalog);
  } catch {
    // The report does not need the messages, so it is written even if this version cannot repeat the run.
    return [];
  }
}

/** Simulates a plan with all files and a report, and prints nothing. */
export async function saveRun(
  folder: RunFolder,
  plan: Plan,
  replay: string,
  signal?: AbortSignal,
  catalog: Catalog = builtIn,
): Promise<void> {
  folder.empty();
  const environment = await executeRun({ plan, catalog, cluster: 'simulation', folder });
  const { history, verdict } = await checkStage(folder, plan, catalog);
  const record = runRecordOf(folder, plan, history, verdict, environment, catalog);
  await reportStage(folder, { ...record, replay }, signal, catalog);
}

/**
 * Writes the report of a run that is there without one, such as a copy from another folder.
 * @param replay command that repeats the run; by default the one that replays the folder
 */
export async function reportSavedRun(
  folder: RunFolder,
  replay: string | undefined,
  signal: AbortSignal,
  catalog: Catalog,
): Promise<void> {
  const plan = folder.readPlan(catalog);
  const stored = missingDefinitions(plan, catalog).length > 0 ? storedVerdict(folder) : undefined;
  const { history, verdict } = stored
    ? { history: await readHistory(folder.historyFile), verdict: stored }
    : await checkStage(folder, plan, catalog);
  const record = runRecordOf(folder, plan, history, verdict, folder.readEnvironment(), catalog);
  await reportStage(folder, { ...record, ...(replay !== undefined && { replay }) }, signal, catalog);
}

/** Reads the stored verdict; returns undefined if there is none, or it is damaged. */
export function storedVerdict(folder: RunFolder): Verdict | undefined {
  try {
    const json = parseJson(readFileSync(folder.verdictFile, 'utf8'));
    return verdictSchema.safeParse(json).success ? (json as Verdict) : undefined;
  } catch {
    return undefined;
  }
}
