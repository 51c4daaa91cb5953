import pc from 'picocolors';
import {
  answerOf,
  detailsOf,
  operationsInWords,
  roughCount,
  scheduleLines,
} from '../../reports/model/schedule.js';
import { wrap } from '../../reports/terminal/text.js';
import type { Plan } from '../api/plan.js';
import { shortPath } from '../base/files.js';
import { formatDuration, pluralize } from '../base/format.js';
import { formatJson } from '../history/format-json.js';
import type { Catalog } from '../run/catalog.js';
import { RunFolder } from '../run/run-folder.js';
import { checkStage, recordOf, reportStage } from '../run/stages.js';
import { commandOn } from '../run/trust.js';
import { exhaust, type Exhausted } from '../search/model-check/exhaust.js';
import { keepSchedule } from '../search/model-check/keep-schedule.js';
import { cutShort } from './interrupt.js';
import { printClaimNotices } from './print-claim-notices.js';
import { printing } from './printing.js';
import { StatusLine } from './status-line.js';
import { type Detail, printVerdict } from './verdict-output.js';

/** Default time limit of a search, in milliseconds. */
export const DEFAULT_BUDGET_MS = 300_000;

/** Limits of a search through all schedules, and the output that is wanted. */
export interface ExhaustSettings extends Detail {
  /** Maximum number of crashes in a schedule. */
  readonly crashes: number;
  /** Time limit in milliseconds. */
  readonly budgetMs: number;
  /** Folder in which a schedule that breaks a promise is kept. */
  readonly store: string;
}

/**
 * Goes through all schedules of a plan's operations, and prints what they have shown. A schedule that breaks a promise is kept as a
 * run. Returns whether the promises hold.
 */
export async function exhaustPlan(
  plan: Plan,
  settings: ExhaustSettings,
  catalog: Catalog,
): Promise<Exhausted['valid']> {
  printClaimNotices([{ plan, cluster: 'simulation' }], catalog);
  const found = await searched(plan, settings, catalog);
  if (found.violation) await showViolation(found, plan, settings, catalog);
  else showAnswer(found, settings);
  return found.valid;
}

/** Searches with progress on stderr. Ctrl-C ends the search, and what it has shown until then is printed. */
async function searched(
  plan: Plan,
  { crashes, budgetMs }: ExhaustSettings,
  catalog: Catalog,
): Promise<Exhausted> {
  const say = (text: string): void => void process.stderr.write(pc.dim(`${text}\n`));
  const most = crashes > 0 ? `, at most ${pluralize(crashes, 'crash', 'crashes')}` : '';
  say(`${plan.target} on ${pluralize(plan.nodes.length, 'node')}: ${operationsInWords(plan)}${most}`);
  const line = new StatusLine();
  try {
    return await cutShort((signal) =>
      exhaust(plan, {
        ...{ crashes, catalog, signal, timeLimitMs: budgetMs },
        onEstimate: ({ schedules, steps, drawn }) =>
          say(
            `There are ${roughCount(schedules)} schedules of ${Math.round(steps)} steps or so, estimated from ${pluralize(drawn, 'random one')}. The search ends after ${formatDuration(budgetMs * 1e6)} at the latest.`,
          ),
        onProgress: ({ steps, states }) =>
          line.show(() =>
            pc.dim(
              `${pluralize(steps, 'step')} of all schedules, ${pluralize(states, 'state')}, no violation`,
            ),
          ),
      }),
    );
  } finally {
    line.clear();
  }
}

function showAnswer(found: Exhausted, { quiet, json }: Detail): void {
  const { valid, schedules, states, steps, stopped, claims } = found;
  if (json) {
    const data = { valid, schedules, states, steps, ...(stopped && { stopped }), claims };
    process.stdout.write(`${formatJson(data, 2)}\n`);
    return;
  }
  const mark = valid === true ? pc.green('✓') : pc.yellow('?');
  const more = quiet ? [] : detailsOf(found).flatMap((text) => wrap(text, (printing.width ?? 100) - 4));
  const lines = [`${mark} ${pc.bold(answerOf(found))}`, ...more.map((text) => `  ${text}`)];
  process.stdout.write(`${lines.join('\n')}\n`);
}

/** Keeps the schedule as a run, and prints it with the verdict on its history. */
async function showViolation(
  { system, violation = [], states }: Exhausted,
  plan: Plan,
  { store, crashes, ...detail }: ExhaustSettings,
  catalog: Catalog,
): Promise<void> {
  const folder = RunFolder.create(store, plan, new Date());
  const environment = keepSchedule(folder, plan, system, violation, crashes);
  const { history, verdict } = await checkStage(folder, plan, catalog);
  const run = recordOf(folder, plan, history, verdict, environment, catalog);
  await reportStage(folder, run, undefined, catalog);
  const { schedule = [] } = run;
  const steps = scheduleLines(schedule).map((text, index) => `${String(index + 1).padStart(3)}. ${text}`);
  const title = `The shortest schedule that breaks a promise has ${pluralize(steps.length, 'step')}:`;
  printVerdict(
    {
      run,
      data: { ...verdict, states, schedule, run: shortPath(folder.path) },
      more: detail.quiet ? '' : `\n\n${[title, ...steps].join('\n')}`,
      details: `${commandOn('check', folder.path, plan, catalog)} --verbose`,
    },
    detail,
  );
}
