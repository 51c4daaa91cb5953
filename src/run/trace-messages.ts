import type { Plan } from '../api/plan.js';
import {
  MessageTrace,
  type TracedMessage,
  type WantedMessages,
} from '../cluster/simulation/message-trace.js';
import { Simulation } from '../cluster/simulation/simulation.js';
import { EVENTS_PER_CHECKPOINT } from '../cluster/simulation/timeline.js';
import type { Catalog } from './catalog.js';
import { runPlan } from './controller/run-plan.js';
import { clientOf } from './controller/session.js';
import { describeCheckpointMismatch } from './determinism.js';
import { withAllOptions } from './draw-plan.js';
import type { TracedMoments } from './record.js';
import type { RunEnvironment } from './run-folder.js';

/** Maximum number of events of a run that is repeated. It takes about ten seconds. */
const MAX_EVENTS = 5_000_000;

/** Time after the last moment in which a message may still arrive, in nanoseconds. */
const AFTERMATH_NS = 50e6;

/**
 * Repeats a simulation up to the last of these moments, and returns its messages. Returns undefined if the run is different
 * with this version of the code, if it is too long, or if the signal is aborted.
 * @param recorded the hashes of the recorded run
 */
export async function traceMessages(
  given: Plan,
  moments: TracedMoments,
  { checkpoints = [], eventHash }: Pick<RunEnvironment, 'checkpoints' | 'eventHash'>,
  signal: AbortSignal | undefined,
  catalog: Catalog,
): Promise<readonly TracedMessage[]> {
  const until = lastOf(moments) + AFTERMATH_NS;
  // The first hash after the last moment, or that of the whole run, proves that all events before it are the same.
  const later = checkpoints.findIndex(({ at }) => at > until);
  const proof = later === -1 ? checkpoints : checkpoints.slice(0, later + 1);
  const most = proof.length * EVENTS_PER_CHECKPOINT;
  if (moments.operations.length === 0 || proof.length === 0 || most > MAX_EVENTS) return [];
  const plan = withAllOptions(given, catalog);
  const messages = new MessageTrace(wantedOf(moments, plan, until));
  const target = catalog.target(plan.target);
  const cluster = new Simulation(plan, target.start, { messages });
  const enough = new AbortController();
  await cluster.start();
  await runPlan({
    plan,
    cluster,
    target,
    faults: catalog,
    onEvent: () => {},
    onProgress: () => {
      if (cluster.events > most || signal?.aborted) enough.abort();
    },
    signal: enough.signal,
  }).catch((error: unknown) => {
    if (!enough.signal.aborted) throw error;
  });
  if (signal?.aborted) return [];
  const isSame =
    describeCheckpointMismatch(proof, cluster.checkpoints) === undefined &&
    (later !== -1 || cluster.hash === eventHash);
  return isSame ? messages.messages : [];
}

function lastOf({ operations, arrivals }: TracedMoments): number {
  let last = 0;
  for (const { invokedAt, endedAt } of operations) {
    last = Math.max(last, Number.isFinite(endedAt) ? endedAt : invokedAt);
  }
  for (const { at } of arrivals) last = Math.max(last, at);
  return last;
}

function wantedOf({ operations, arrivals }: TracedMoments, plan: Plan, until: number): WantedMessages {
  const owned = operations.map((operation) => ({ operation, owner: clientOf(operation.process, plan) }));
  const moments = new Set(arrivals.map(({ node, at }) => `${node} ${at}`));
  return {
    until,
    operationOf(client, now) {
      const found = owned.find(
        ({ owner, operation: { invokedAt, endedAt } }) =>
          owner === client && invokedAt <= now && now < endedAt,
      );
      return found && { index: found.operation.index, until: found.operation.endedAt };
    },
    wantsArrival: (node, now) => moments.has(`${node} ${now}`),
  };
}
