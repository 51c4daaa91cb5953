import { z, type ZodType } from 'zod';
import type { Workload } from './workload.js';

type Keys = { readonly keys: number };

/**
 * A workload as its author describes it: a name, operations, the guarantees that it tests, and how to draw a client's
 * next step.
 */
export interface WorkloadDefinition<Options extends Keys = Keys> extends Omit<
  Workload<Options>,
  'summary' | 'options'
> {
  /** Description in one line, for `splitbrain list workloads`. */
  readonly summary?: string;
  /**
   * Schema of its knobs, with defaults and descriptions. By default the only knob is `keys`, the number of keys, which is
   * 3.
   */
  readonly options?: ZodType<Options>;
}

const onlyKeys = z.strictObject({ keys: z.int().min(1).default(3).describe('number of keys') });

/** Creates a workload from its definition. */
export function defineWorkload<Options extends Keys = Keys>(
  definition: WorkloadDefinition<Options>,
): Workload<Options> {
  return { summary: '', options: onlyKeys as unknown as ZodType<Options>, ...definition };
}
