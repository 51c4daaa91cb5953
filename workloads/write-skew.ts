import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { isolationGuarantees, sessionGuarantees } from './isolation-guarantees.js';

type WriteSkewOptions = { readonly keys: number };

/**
 * Doctors look who is on call, and leave if somebody else stays, or come back. Two who leave at the same time may each rely on the
 * other one (Cahill, Röhm and Fekete, "Serializable isolation for snapshot databases", SIGMOD 2008).
 */
export const writeSkew: Workload<WriteSkewOptions> = {
  name: 'write-skew',
  summary: 'doctors who leave only if another one of their shift stays on call',
  options: z.strictObject({
    keys: z.int().min(1).max(100).default(3).describe('number of shifts, each with two doctors'),
  }),
  operations: ['txn', 'inspect'],
  guarantees: ['convergence', ...isolationGuarantees],
  optionalGuarantees: sessionGuarantees,
  keyNames: (plain) => plain.flatMap((name) => [`${name}/alice`, `${name}/bob`]),
  final: [{ f: 'inspect', each: 'node' }],
  step: ({ nodeCount, keys }) =>
    fc
      .record({
        doctor: fc.nat({ max: keys.length - 1 }),
        node: fc.nat({ max: nodeCount - 1 }),
        leaves: fc.boolean(),
      })
      .map(({ doctor, node, leaves }) => {
        const [self, other] = [keys[doctor] as string, keys[doctor ^ 1] as string];
        return {
          f: 'txn',
          node,
          value: (unique: number) => [
            ['r', self, null],
            ['r', other, null],
            ['w', self, `${leaves ? 'off' : 'on'} ${unique}`],
          ],
        };
      }),
};
