import pc from 'picocolors';
import type { ClusterKind } from '../../api/cluster.js';
import type { Plan } from '../../api/plan.js';
import type { Verdict } from '../../api/verdict.js';
import { showName } from '../../base/escape.js';
import { shortPath } from '../../base/files.js';
import { pluralize } from '../../base/format.js';
import type { Catalog } from '../../run/catalog.js';
import { startTimeout } from '../../run/deadline-in.js';
import { drawPlan } from '../../run/draw-plan.js';
import type { RunFolder } from '../../run/run-folder.js';
import { SettingsError } from '../../run/settings-error.js';
import { checkStage, recordOf, reportStage } from '../../run/stages.js';
import { commandOn } from '../../run/trust.js';
import { describeDivergence, verifyDeterminism } from '../../run/verify-determinism.js';
import { exitCodeOf } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import { loadProject } from '../load-project.js';
import { printClaimNotices } from '../print-claim-notices.js';
import { commandLine, resolveSettings } from '../resolve-settings.js';
import { runStage } from '../run-stage.js';
import { withSettings } from '../settings-options.js';
import { timeoutOption } from '../timeout-option.js';
import { type Detail, jsonOption, printVerdict, quietOption, verboseOption } from '../verdict-output.js';

/** Runs a plan, judges and reports it, and prints the verdict. */
export async function testPlan(
  plan: Plan,
  cluster: ClusterKind,
  catalog: Catalog,
  {
    store,
    replay,
    verifyTwice = false,
    timeout,
    ...detail
  }: Detail & { store: string; replay?: string; verifyTwice?: boolean; timeout?: number | undefined },
): Promise<{ verdict: Verdict; folder: RunFolder }> {
  return interruptible(async (signal) => {
    const operations = plan.clients.reduce((sum, client) => sum + client.operations.length, 0);
    process.stderr.write(
      pc.dim(
        `${plan.target} on ${pluralize(plan.nodes.length, 'node')} (${cluster}), workload ${plan.workload}: ${pluralize(operations, 'planned operation')} of ${pluralize(plan.clients.length, 'client')}, ${pluralize(plan.faults.length, 'fault')}, seed ${showName(plan.seed, 60)}\n`,
      ),
    );
    printClaimNotices([{ plan, cluster }], catalog);
    const { folder, environment } = await runStage(plan, cluster, store, signal, catalog);
    const { history, verdict } = await checkStage(folder, plan, catalog, startTimeout(timeout));
    const record = recordOf(folder, plan, history, verdict, environment, catalog);
    const report = replay === undefined ? record : { ...record, replay };
    await reportStage(folder, report, signal, catalog);
    printVerdict(
      {
        run: report,
        data: { ...verdict, run: shortPath(folder.path) },
        details: `${commandOn('check', folder.path, plan, catalog)} --verbose`,
      },
      detail,
    );
    if (verifyTwice) await verify(plan, catalog);
    return { verdict, folder };
  });
}

/** Runs the plan twice more and compares every event. @throws SettingsError if they differ */
async function verify(plan: Plan, catalog: Catalog): Promise<void> {
  const divergence = await verifyDeterminism(plan, { catalog });
  if (divergence) throw new Error(`Not deterministic. ${describeDivergence(divergence)}`);
  process.stdout.write('Determinism verified: two more runs went through the very same events.\n');
}

/** `splitbrain test` draws a plan, runs it, judges its history and writes a report. */
export function testCommand() {
  return withSettings('test')
    .description('Draws a plan from the seed, runs it on a cluster, checks the history and writes a report.')
    .option('--store <folder>', 'where runs are kept', 'store')
    .option(
      '--verify-determinism',
      'run the plan twice more in simulation, and name the first event that differs',
    )
    .addOption(timeoutOption)
    .addOption(verboseOption)
    .addOption(quietOption)
    .addOption(jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  $ npx splitbrain test --target leaderless --workload session --seed 42
  $ npx splitbrain test -o w=1 -o r=1 --nodes 3 --workload session
  $ npx splitbrain test --cluster docker --faults partition,clock --time-limit 30s
  $ npx splitbrain test --bug skip-write-back --seed 7

Exit codes: 0 every promise held, 1 a promise was broken, 2 unknown, 254 bad arguments, 255 crash.`,
    )
    .action(async ({ store, verifyDeterminism: twice, timeout, verbose, quiet, json, ...given }) => {
      const { catalog, ...project } = await loadProject(given);
      const settings = resolveSettings(project.given, project.config, catalog);
      if (twice && settings.cluster !== 'simulation') {
        throw new SettingsError(
          '--verify-determinism needs --cluster simulation: only there is a run exact.',
        );
      }
      const { verdict } = await testPlan(drawPlan(settings, catalog), settings.cluster, catalog, {
        ...{ store, timeout, verbose, quiet, json },
        verifyTwice: twice ?? false,
        ...(settings.cluster === 'simulation' && { replay: commandLine('test', settings, catalog) }),
      });
      process.exitCode = exitCodeOf(verdict.valid);
    });
}
