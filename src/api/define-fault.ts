import fc from 'fast-check';
import { z, type ZodType } from 'zod';
import type { Fault } from './fault.js';

/** The definition of a fault. Its kind and how it is injected are required, all else is optional. */
export interface FaultDefinition<Fields extends object = object> extends Partial<
  Omit<Fault<Fields>, 'kind' | 'inject' | 'describe'>
> {
  /** Name in `--faults` and in plans. */
  readonly kind: string;
  /**
   * Injects the fault, and returns a function that heals it. Either may be `async` on real clusters; a simulation cannot
   * wait, and refuses a promise with an error.
   */
  readonly inject: Fault<Fields>['inject'];
}

/** Makes a fault. Without `fields` and `draw` it has no fields; without `needs` it works on every cluster. */
export function defineFault<Fields extends object = object>(
  definition: FaultDefinition<Fields>,
): Fault<Fields> {
  return {
    summary: '',
    needs: [],
    fields: z.strictObject({}) as unknown as ZodType<Fields>,
    draw: () => fc.constant({} as Fields),
    describe: () => undefined,
    ...definition,
  };
}
