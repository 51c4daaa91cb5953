// The worker thread of `checkInParallel`, which searches the partitions that it receives.
import { parentPort, workerData } from 'node:worker_threads';
import type { Turn } from './check.js';
import type { TimedOperation } from './core/model.js';
import { loadModel, type WorkerData, type WorkerResult } from './parallel.js';
import { searchPartition } from './partition.js';

const { reference, maxBytes, deadline } = workerData as WorkerData;
const model = await loadModel(reference);

parentPort?.on('message', ({ partition, operations, maxConfigurations }: Turn) => {
  const indexes = new Map(operations.map((operation, index) => [operation, index]));
  const indexOf = (operation: TimedOperation<unknown, unknown>): number => indexes.get(operation) ?? -1;
  const limits = { maxBytes, maxConfigurations, shouldStop: () => Date.now() > deadline };
  const {
    operations: _,
    linearization,
    stuckAt,
    conflict,
    ...result
  } = searchPartition(model, partition, operations, limits);
  parentPort?.postMessage({
    ...result,
    linearization: linearization.map(indexOf),
    stuckAt: stuckAt ? indexOf(stuckAt) : -1,
    conflict: conflict?.map(indexOf),
  } satisfies WorkerResult);
});
