import type { Arbitrary } from 'fast-check';
import type { StepDraft, Workload, WorkloadContext } from '../api/workload.js';

/** Thrown if a workload draws an impossible operation. The message shows a possible one. */
export class WorkloadError extends Error {
  override readonly name = 'WorkloadError';
}

/**
 * Returns the arbitrary from which a client's steps are drawn. Each step is checked.
 * @throws WorkloadError at once if the workload returns no arbitrary, and while drawing if an operation is impossible
 */
export function stepOf<Options extends object>(
  workload: Workload<Options>,
  context: WorkloadContext<Options>,
): Arbitrary<StepDraft> {
  const { name, operations } = workload;
  const { nodeCount } = context;
  const drawn = workload.step(context) as Arbitrary<StepDraft> | undefined;
  if (typeof drawn?.map !== 'function' || typeof drawn.generate !== 'function') {
    throw new WorkloadError(
      `The function step of the workload ${name} must return an arbitrary of fast-check, such as fc.constant({ f: 'read', key: keys[0], node: 0 }).`,
    );
  }
  return drawn.map((step) => {
    for (const draft of Array.isArray(step) ? (step as readonly unknown[]) : [step]) {
      const { f, node } = (draft ?? {}) as { readonly f?: unknown; readonly node?: unknown };
      const why = !operations.includes(f as string)
        ? `f must be one of its operations: ${operations.join(', ')}`
        : !Number.isInteger(node) || (node as number) < 0 || (node as number) >= nodeCount
          ? `node must be a position from 0 to ${nodeCount - 1}, as there are ${nodeCount} nodes`
          : undefined;
      if (why !== undefined) {
        throw new WorkloadError(`The workload ${name} drew ${JSON.stringify(draft)}, but ${why}.`);
      }
    }
    return step;
  });
}
