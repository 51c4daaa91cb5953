import type { ClusterKind } from '../cluster/cluster.js';
import { discardNodeFiles } from '../cluster/log-file.js';
import { Simulation } from '../cluster/simulation/simulation.js';
import type { Checkpoint } from '../cluster/simulation/timeline.js';
import { scannerFor } from '../controller/log-scanner.js';
import { runPlan, type Progress } from '../controller/run-plan.js';
import type { HistoryEvent } from '../history/event.js';
import { formatJson } from '../history/format-json.js';
import { hashFile } from '../history/hash.js';
import { HistoryWriter } from '../history/jsonl.js';
import { LineWriter } from '../history/line-writer.js';
import { formatRevelation, type Revelation } from '../history/revelation.js';
import type { Plan } from '../plan/plan.js';
import { builtIn, type Catalogue } from './catalogue.js';
import { runnablePlan } from './draw-plan.js';
import {
  type ClientPatience,
  clientPatience,
  type ReplicaPatience,
  replicaPatience,
} from './client-patience.js';
import { MessageFile } from './message-file.js';
import { NodeLogs } from './node-logs.js';
import { readNodeLogs } from './read-node-logs.js';
import { type Standstill, type Standstills, standstillsOf, watchController } from './standstills.js';
import { needsFaultyDisks } from './clusters-for.js';
import { createCluster } from './create-cluster.js';
import { Recording } from './recording.js';
import { FigureCount } from './run-figures.js';
import type { RunEnvironment, RunFolder } from './run-folder.js';
import { scanLogFiles } from './scan-log-files.js';
import { version } from './version.js';

export interface ExecuteOptions {
  readonly plan: Plan;
  /** Catalogue of the plan's target, workload and faults; default: that of splitbrain. */
  readonly catalogue?: Catalogue;
  readonly cluster: ClusterKind;
  readonly folder: RunFolder;
  readonly signal?: AbortSignal;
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
  const { folder, catalogue = builtIn, onProgress, onReady } = options;
  const plan = runnablePlan(options.plan, options.cluster, catalogue);
  const target = catalogue.target(plan.target);
  const startedAt = new Date();
  const began = performance.now();
  folder.writePlan(plan);
  const logs = new NodeLogs(folder.logs);
  const writer = new HistoryWriter(folder.historyFile, { batch: options.cluster === 'simulation' });
  const truth =
    options.cluster === 'simulation' ? new LineWriter(folder.truthFile, { batch: true }) : undefined;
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
  let controllerStood: (() => Standstill | undefined) | undefined;
  let standstills: Standstills | undefined;
  try {
    const create = (own: Plan) =>
      createCluster({
        kind: options.cluster,
        plan: own,
        target,
        source: catalogue.sources.get(target),
        dir: folder.path,
        hasFaultyDisks: own.faults.some(({ kind }) =>
          needsFaultyDisks(catalogue.fault(kind), options.cluster, target),
        ),
        onLog(node, atMs, text) {
          scanner?.add(node, text);
          recording.write(() => logs.add(node, atMs, text));
        },
        onReveal: (one) => recording.write(() => truth?.appendLine(formatRevelation(one as Revelation))),
        onMessage(carried) {
          count.carried(carried);
          recording.write(() => messages.add(carried));
        },
        onNote: (text) => options.onNote?.(text),
      });
    let cluster = await create(plan);
    try {
      await cluster.start(signal);
      patience = await clientPatience(cluster, plan);
      const { operationTimeoutMs, roundTripMs } = patience;
      slower = replicaPatience(target, plan, roundTripMs);
      let paced = plan;
      if (slower) {
        const { timeouts, quietMs } = slower;
        options.onNote?.(
          `Nodes answer only within ${roundTripMs} ms, so they start again with longer timeouts: ${formatJson(timeouts)}`,
        );
        paced = { ...plan, quietMs, options: { ...plan.options, ...timeouts } };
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
        faults: catalogue,
        onEvent(event) {
          lastEvent = event;
          count.happened(event);
          recording.write(() => writer.append(event));
        },
        onProgress: (progress) => {
          recording.write(() => {
            writer.flush();
            truth?.flush();
          });
          onProgress?.(progress);
        },
        signal,
      });
      if (cluster instanceof Simulation) ({ hash: eventHash, checkpoints } = cluster);
    } finally {
      const controller = controllerStood?.();
      await cluster.stop();
      if (controllerStood) standstills = standstillsOf(controller, readNodeLogs(folder.logs));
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
    for (const file of [writer, truth, logs, messages]) recording.write(() => file?.close());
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
      ...(standstills && { standstills }),
      ...(figures && { figures }),
      ...(truth && { truthHash: hashFile(folder.truthFile) }),
      ...(eventHash !== undefined && { eventHash }),
      ...(checkpoints && { checkpoints }),
      ...(interrupted !== undefined && { interrupted }),
    };
  }
}
