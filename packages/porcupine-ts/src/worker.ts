// A thread of `checkInParallel`: searches the partitions that it is sent.
import { parentPort, workerData } from 'node:worker_threads';
import { searchPartition } from './partition.js';
import type { TimedOperation } from './operation.js';
import { type Found, loadModel, type Search, type WorkerStart } from './parallel.js';

const { reference, maxBytes, until } = workerData as WorkerStart;
const model = await loadModel<unknown, unknown>(reference);
const limits = { maxBytes, isOver: () => Date.now() > until };

parentPort?.on('message', ({ operations, maxConfigurations }: Search) => {
  const position = new Map(operations.map((operation, index) => [operation, index]));
  const positionOf = (operation: TimedOperation<unknown, unknown>): number => position.get(operation) ?? -1;
  const { verdict, method, linearization, stuckAt, conflict, configurations, isPaused } = searchPartition(
    model,
    '',
    operations,
    { ...limits, maxConfigurations },
  );
  const found: Found = {
    verdict,
    method,
    linearization: linearization.map(positionOf),
    stuckAt: stuckAt ? positionOf(stuckAt) : -1,
    ...(conflict && { conflict: conflict.map(positionOf) }),
    configurations,
    ...(isPaused && { isPaused }),
  };
  parentPort?.postMessage(found);
});
