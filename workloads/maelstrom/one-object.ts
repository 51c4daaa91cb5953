import fc, { type Arbitrary } from 'fast-check';
import type { FinalRound, OperationDraft, Workload, WorkloadContext } from 'splitbrain';
import { z } from 'zod';
import { mixed } from '../mixed.js';

/** Knobs of a workload about one object that all nodes share. */
export type OneObjectOptions = { readonly reads: number };

const oneObjectOptions = z.strictObject({
  reads: z.number().min(0).max(1).default(0.5).describe('share of reads among the operations'),
});

/** The final phase: each node is read once. */
const readEachNode: readonly FinalRound[] = [{ f: 'read', each: 'node' }];

/** Milliseconds that Maelstrom gives nodes to converge. */
const RECOVERY_MS = 10_000;

/** A workload about one object, without what all of them have in common. */
export interface OneObject extends Pick<Workload, 'name' | 'summary' | 'guarantees'> {
  /** Name of the operation that changes the object. */
  readonly change: string;
  /** Arguments of that operation. */
  readonly value: Arbitrary<NonNullable<OperationDraft['value']>>;
}

/** Makes a workload in which clients change and read one object, which every node must show in the end. */
export const aboutOneObject = ({ change, value, ...workload }: OneObject): Workload<OneObjectOptions> => ({
  ...workload,
  options: oneObjectOptions,
  operations: [change, 'read'],
  onlyTarget: 'maelstrom',
  final: readEachNode,
  quiescenceMs: RECOVERY_MS,
  step: (context) => readOrChange(context, change, value),
});

/** Draws a read or a change. Each client always uses the same node. */
function readOrChange(
  { client, nodeCount, options }: WorkloadContext<OneObjectOptions>,
  f: string,
  value: Arbitrary<NonNullable<OperationDraft['value']>>,
): Arbitrary<OperationDraft> {
  const node = client % nodeCount;
  return mixed(
    options.reads,
    fc.constant({ f: 'read', node }),
    value.map((one) => ({ f, node, value: one })),
  );
}
