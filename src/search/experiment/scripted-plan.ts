import type { ClusterKind } from '../../api/cluster.js';
import type { Experiment } from '../../api/experiment.js';
import type { Plan } from '../../api/plan.js';
import { planOf, type Script } from '../../api/script.js';
import { builtIn } from '../../cli/builtins.js';
import { SettingsError } from '../../run/settings.js';
import { requireFaults } from '../../run/supported-faults.js';

/** The cluster on which a script is to run. */
export interface Stage {
  readonly cluster?: ClusterKind;
  /** Number of nodes, if more than the experiment has. */
  readonly nodes?: number | undefined;
}

/**
 * Returns the plan for an experiment's script; undefined where it has none.
 * @throws SettingsError with the reason why the script would show nothing on this cluster
 */
export function scriptedPlan(experiment: Experiment, stage: Stage = {}): Plan | undefined {
  const { cluster = 'simulation', nodes = experiment.nodes } = stage;
  const { script, options, optionsOn } = experiment;
  if (!script) return undefined;
  const target = builtIn.target(experiment.target);
  requireNodes(experiment, nodes);
  const why = cluster === 'simulation' ? undefined : (experiment.onlySimulated ?? onlySimulated(script));
  if (why !== undefined) {
    throw new SettingsError(
      `${experiment.id} can be seen in simulation only: ${why}. Leave out --cluster ${cluster}.`,
    );
  }
  requireFaults([...new Set(script.faults.map(({ kind }) => kind))], cluster, target, builtIn);
  const complete = target.options(nodes).parse({ ...options, ...optionsOn?.(nodes) });
  return planOf(script, { ...experiment, nodes, added: nodes - experiment.nodes, options: complete });
}

/** Returns the reason, as a clause, why a script needs a simulation; undefined where a real cluster can run it. */
function onlySimulated({ network, capacity, clocks, syncMs, faults }: Script): string | undefined {
  if (capacity !== undefined) return 'it needs nodes that are as busy as it says';
  if (faults.some(({ unsynced }) => unsynced !== undefined && unsynced !== 'kept')) {
    return 'after kill -9 the operating system still writes what was not synced';
  }
  if (network) return 'it needs a network that is as slow as it says';
  if (syncMs !== undefined) return 'it needs disks that are as slow as it says';
  if (clocks) return 'it needs clocks that are wrong from the start';
  return undefined;
}

function requireNodes({ id, nodes: least, regions, ...experiment }: Experiment, nodes: number): void {
  const onlyNodes = regions ? 'each of its nodes has a place' : experiment.onlyNodes;
  if (nodes < least) throw new SettingsError(`${id} needs ${least} nodes; ${nodes} were asked for.`);
  if (nodes > least && onlyNodes !== undefined) {
    throw new SettingsError(`${id} is for ${least} nodes: ${onlyNodes}. Leave out --nodes ${nodes}.`);
  }
}
