import pc from 'picocolors';
import type { Verdict } from '../../checkers/verdict.js';
import type { Plan } from '../../plan/plan.js';
import type { Catalogue } from '../../run/catalogue.js';
import { drawPlan } from '../../run/draw-plan.js';
import { SettingsError } from '../../run/settings-error.js';
import { describeDivergence, verifyDeterminism } from '../../run/verify-determinism.js';
import type { RunFolder } from '../../run/run-folder.js';
import type { ClusterKind } from '../../cluster/cluster.js';
import { counted } from '../../../reports/words/quantity.js';
import { showName } from '../../../reports/words/show-value.js';
import { commandOn } from '../../run/trust.js';
import { loadProject } from '../load-project.js';
import { printClaimNotices } from '../print-claim-notices.js';
import { exitCodeOf } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import { type Detail, jsonOption, printVerdict, quietOption, verboseOption } from '../verdict-output.js';
import { shortPath } from '../../../reports/words/short-path.js';
import { commandLine, resolveSettings } from '../resolve-settings.js';
import { withSettings } from '../settings-options.js';
import { checkStage, recordOf, reportStage } from '../../run/stages.js';
import { runStage } from '../run-stage.js';
import { startTimeout } from '../../run/deadline-in.js';
import { timeoutOption } from '../timeout-option.js';

/** Runs a plan, judges and reports it, and prints the verdict. */
export async function testPlan(
  plan: Plan,
  cluster: ClusterKind,
  catalogue: Catalogue,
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
        `${plan.target} on ${counted(plan.nodes.length, 'node')} (${cluster}), workload ${plan.workload}: ${counted(operations, 'planned operation')} of ${counted(plan.clients.length, 'client')}, ${counted(plan.faults.length, 'fault')}, seed ${showName(plan.seed, 60)}\n`,
      ),
    );
    printClaimNotices([{ plan, cluster }], catalogue);
    const { folder, environment } = await runStage(plan, cluster, store, signal, catalogue);
    const { history, verdict } = await checkStage(folder, plan, catalogue, startTimeout(timeout));
    const record = recordOf(folder, plan, history, verdict, environment, catalogue);
    const report = replay === undefined ? record : { ...record, replay };
    await reportStage(folder, report, signal, catalogue);
    printVerdict(
      {
        run: report,
        data: { ...verdict, run: shortPath(folder.path) },
        details: `${commandOn('check', folder.path, plan, catalogue)} --verbose`,
      },
      detail,
    );
    if (verifyTwice) await verify(plan, catalogue);
    return { verdict, folder };
  });
}

/** Runs the plan twice more and compares every event. @throws SettingsError if they differ */
async function verify(plan: Plan, catalogue: Catalogue): Promise<void> {
  const divergence = await verifyDeterminism(plan, { catalogue });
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
      const { catalogue, ...project } = await loadProject(given);
      const settings = resolveSettings(project.given, project.config, catalogue);
      if (twice && settings.cluster !== 'simulation') {
        throw new SettingsError(
          '--verify-determinism needs --cluster simulation: only there is a run exact.',
        );
      }
      const { verdict } = await testPlan(drawPlan(settings, catalogue), settings.cluster, catalogue, {
        ...{ store, timeout, verbose, quiet, json },
        verifyTwice: twice ?? false,
        ...(settings.cluster === 'simulation' && { replay: commandLine('test', settings, catalogue) }),
      });
      process.exitCode = exitCodeOf(verdict.valid);
    });
}
