import type { Plan } from '../../api/plan.js';
import { builtIn } from '../../cli/builtins.js';
import type { TracedMessage } from '../../cluster/simulation/message-trace.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import { simulate } from '../../run/controller/simulate.js';
import { logLine } from '../../run/node-logs.js';
import type { TracedMoments } from '../../run/record.js';
import { traceMessages } from '../../run/trace-messages.js';

/** Details of a simulated run beside its history, from which its picture is drawn. */
export interface SimulationRecord {
  readonly groundTruth: readonly GroundTruthEvent[];
  /** Log lines of each node, in the format of a run's folder. */
  readonly logs: readonly { readonly node: string; readonly text: string }[];
  /** Repeats the run and records the messages around some moments. */
  readonly trace: (moments: TracedMoments) => Promise<readonly TracedMessage[]>;
}

/** Simulates a plan and records what a picture of it needs. */
export async function recordSimulation(plan: Plan): Promise<SimulationRecord> {
  const lines = new Map<string, string[]>(plan.nodes.map((node) => [node, []]));
  const {
    groundTruth: revealed,
    checkpoints,
    hash,
  } = await simulate(plan, builtIn.target(plan.target), {
    onLog: (node, atMs, text) => lines.get(node)?.push(logLine(atMs, text)),
  });
  return {
    groundTruth: revealed,
    logs: [...lines].map(([node, said]) => ({ node, text: said.join('\n') })),
    trace: (moments) => traceMessages(plan, moments, { checkpoints, eventHash: hash }, undefined, builtIn),
  };
}
