import fc from 'fast-check';
import type { OperationDraft, Workload } from 'splitbrain';
import { z } from 'zod';
import { mixed } from './mixed.js';
import { session } from './session.js';
import { uniqueValue } from './unique-value.js';

type DevicesOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly own: number;
};

/** Number of clients that belong to one user, such as a phone and a laptop. */
const DEVICES = 2;

/**
 * Users with two devices write on one and read on the other (Kleppmann, "Designing Data-Intensive Applications", 2017,
 * chapter 5). Each user has a register, which both devices use most, and sometimes reads those of others.
 */
export const devices: Workload<DevicesOptions> = {
  name: 'devices',
  summary: 'users with two devices each, who write on one and read on the other',
  options: z.strictObject({
    keys: z.int().min(1).max(100).default(5).describe('number of registers'),
    reads: z.number().min(0).max(1).default(0.6).describe('share of reads among the operations'),
    own: z
      .number()
      .min(0)
      .max(1)
      .default(0.7)
      .describe('share of operations that always go to the user’s own register; the others go to any'),
  }),
  operations: ['read', 'write', 'inspect'],
  devices: DEVICES,
  guarantees: ['user-read-your-writes', ...session.guarantees.filter((name) => name !== 'consistent-prefix')],
  step: ({ client, nodeCount, keys, options }) => {
    const ownKey = keys[Math.floor(client / DEVICES) % keys.length] as string;
    const key = mixed(options.own, fc.constant(ownKey), fc.constantFrom(...keys));
    const node = fc.nat({ max: nodeCount - 1 });
    const single = (f: string, value: OperationDraft['value'] = null) =>
      fc.record({ f: fc.constant(f), key, node, value: fc.constant(value) });
    return mixed(options.reads, single('read'), single('write', uniqueValue));
  },
};
