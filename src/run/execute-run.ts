import type { ClusterKind } from '../api/cluster.js';
import type { Plan } from '../api/plan.js';
import { LineWriter } from '../base/files.js';
import { discardNodeFiles } from '../cluster/log-file.js';
import { Simulation } from '../cluster/simulation/simulation.js';
import type { Checkpoint } from '../cluster/simulation/timeline.js';
import type { HistoryEvent } from '../history/event.js';
import { hashFile, HistoryWriter } from '../history/formats/jsonl.js';
import { formatGroundTruthEvent, type GroundTruthEvent } from '../history/ground-truth.js';
import { formatJson } from '../history/json.js';
import type { Catalog } from './catalog.js';
import { scannerFor } from './controller/log-scanner.js';
import { type Progress, runPlan } from './controller/run-plan.js';
import { createCluster } from './create-cluster.js';
import { runnablePlan } from './draw-plan.js';
import { FigureCount, MessageFile } from './message-log.js';
import { NodeLogs, readNodeLogs, scanLogFiles } from './node-logs.js';
import type { RunEnvironment, RunFolder } from './run-folder.js';
import { type Stall, type Stalls, stallsOf, watchController } from './stalls.js';
import { needsFaultyDisks } from './supported-faults.js';
import {
  type ClientPatience,
  type ReplicaPatience,
  scaleClientTimeout,
  scaleReplicaTimeouts,
} from './timeouts.js';
import { version } from './version.js';

export interface ExecuteOptions {
  readonly plan: Plan;
  /** Catalogue of the plan's target, workload and faults; default: that of splitbrain. */
  readonly catalog: Catalog;
  readonly cluster: ClusterKind;
  readonly folder: RunFolder;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: (progress: Progress) => void;
  /** Called when the nodes are ready, with the time that it took in milliseconds. */
  readonly onReady?: (ms: number) => void;
  /** Called with notes about long steps before the nodes are ready. */
  readonly onNote?: (text: string) => void;
}

/**
 * Runs a plan on a cluster and records the history. Whatever happens, the cluster is removed in the end, and the history
 * contains everything up to then. Rejects with the signal's reason if it is aborted, and with the error if a file cannot be
 * written.
 */
export async function executeRun(options: ExecuteOptions): Promise<RunEnvironment> {
  const { folder, catalog, onProgress, onReady } = options;
  const plan = runnablePlan(options.plan, options.cluster, catalog);
  const target = catalog.target(plan.target);
  const startedAt = new Date();
  const began = performance.now();
  folder.writePlan(plan);
  const logs = new NodeLogs(folder.logs);
  const writer = new HistoryWriter(folder.historyFile, { batch: options.cluster === 'simulation' });
  const groundTruth =
    options.cluster === 'simulation' ? new LineWriter(folder.groundTruthFile, { batch: true }) : undefined;
  const messages = new MessageFile(folder.messagesFile);
  const count = new FigureCount();
  const recording = new Recording();
  const signal = AbortSignal.any([recording.signal, ...(options.signal ? [options.signal] : [])]);
  // The logs of an existing cluster hold only the output of its commands.
  const scanner = options.cluster === 'existing' ? undefined : scannerFor(plan.failOnLog);
  let lastEvent: HistoryEvent | undefined;
  let interrupted: string | undefined;
  let eventHash: string | undefined;
  let checkpoints: readonly Checkpoint[] | undefined;
  let patience: ClientPatience | undefined;
  let slower: ReplicaPatience | undefined;
  let controllerStood: (() => Stall | undefined) | undefined;
  let stalls: Stalls | undefined;
  try {
    const create = (own: Plan) =>
      createCluster({
        kind: options.cluster,
        plan: own,
        target,
        source: catalog.sources.get(target),
        dir: folder.path,
        hasFaultyDisks: own.faults.some(({ kind }) =>
          needsFaultyDisks(catalog.fault(kind), options.cluster, target),
        ),
        onLog(node, atMs, text) {
          scanner?.add(node, text);
          recording.write(() => logs.add(node, atMs, text));
        },
        onGroundTruth: (one) =>
          recording.write(() => groundTruth?.appendLine(formatGroundTruthEvent(one as GroundTruthEvent))),
        onMessage(carried) {
          count.carried(carried);
          recording.write(() => messages.add(carried));
        },
        onNote: (text) => options.onNote?.(text),
      });
    let cluster = await create(plan);
    try {
      await cluster.start(signal);
      patience = await scaleClientTimeout(cluster, plan);
      const { operationTimeoutMs, roundTripMs } = patience;
      slower = scaleReplicaTimeouts(target, plan, roundTripMs);
      let paced = plan;
      if (slower) {
        const { timeouts, quiescenceMs } = slower;
        options.onNote?.(
          `Nodes answer only within ${roundTripMs} ms, so they start again with longer timeouts: ${formatJson(timeouts)}`,
        );
        paced = { ...plan, quiescenceMs, options: { ...plan.options, ...timeouts } };
        await cluster.stop();
        // Nothing that the discarded cluster logged or stored is evidence about this run.
        discardNodeFiles(folder.path);
        cluster = await create(paced);
        await cluster.start(signal);
      }
      onReady?.(performance.now() - began);
      if (options.cluster !== 'simulation') controllerStood = watchController();
      await runPlan({
        plan: { ...paced, operationTimeoutMs },
        cluster,
        target,
        faults: catalog,
        onEvent(event) {
          lastEvent = event;
          count.happened(event);
          recording.write(() => writer.append(event));
        },
        onProgress: (progress) => {
          recording.write(() => {
            writer.flush();
            groundTruth?.flush();
          });
          onProgress?.(progress);
        },
        signal,
      });
      if (cluster instanceof Simulation) ({ hash: eventHash, checkpoints } = cluster);
    } finally {
      const controller = controllerStood?.();
      await cluster.stop();
      if (controllerStood) stalls = stallsOf(controller, readNodeLogs(folder.logs));
    }
    if (
      scanner &&
      (options.cluster === 'simulation' || (await scanLogFiles(scanner, folder.path, plan.nodes)))
    ) {
      recording.write(() => writer.append(scanner.eventAfter(lastEvent)));
    }
  } catch (error) {
    interrupted = (error as Error).message;
    throw error;
  } finally {
    for (const file of [writer, groundTruth, logs, messages]) recording.write(() => file?.close());
    recording.write(() => folder.write(folder.environmentFile, environment()));
  }
  recording.signal.throwIfAborted();
  return environment();

  function environment(): RunEnvironment {
    const { figures } = count;
    return {
      cluster: options.cluster,
      splitbrain: version,
      node: process.version,
      platform: `${process.platform}-${process.arch}`,
      startedAt: startedAt.toISOString(),
      wallMs: Math.round(performance.now() - began),
      historyHash: hashFile(folder.historyFile),
      ...(patience?.roundTripMs !== undefined && patience),
      ...(slower && { timeouts: slower.timeouts }),
      ...(stalls && { stalls }),
      ...(figures && { statistics: figures }),
      ...(groundTruth && { groundTruthHash: hashFile(folder.groundTruthFile) }),
      ...(eventHash !== undefined && { eventHash }),
      ...(checkpoints && { checkpoints }),
      ...(interrupted !== undefined && { interrupted }),
    };
  }
}

/**
 * Writes the events of a run to files. The first error of a file ends the run, but is not thrown to the caller: a simulated
 * replica that logs a line must not be blamed for a full disk.
 */
export class Recording {
  readonly #failed = new AbortController();

  /** Aborted with the error if something cannot be written. */
  get signal(): AbortSignal {
    return this.#failed.signal;
  }

  /** Calls `write`, unless an earlier call has failed. */
  write(write: () => void): void {
    if (this.#failed.signal.aborted) return;
    try {
      write();
    } catch (error) {
      this.#failed.abort(error);
    }
  }
}
