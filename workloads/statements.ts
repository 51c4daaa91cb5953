import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';
import { mixed } from './mixed.js';
import { uniqueValue } from './unique-value.js';

type StatementOptions = {
  readonly keys: number;
  readonly hot: number;
  readonly adds: number;
  readonly registers: number;
};

/** Clients run statements whose effect may depend on the replica that executes them. */
export const statements: Workload<StatementOptions> = {
  name: 'statements',
  summary:
    'statements with functions, additions, auto-increments, updates of whichever row comes first, and a trigger',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(5).describe('number of tables'),
    hot: z.number().min(0).max(1).default(0).describe('share of operations that go to the first table'),
    adds: z.number().min(0).max(1).default(0.1).describe('share of additions to a number, which count once'),
    registers: z
      .number()
      .min(0)
      .max(1)
      .default(0)
      .describe('share of reads and writes of registers that no statement changes'),
  }),
  operations: [
    'read',
    'write',
    'inspect',
    'add',
    'write-now',
    'write-sysdate',
    'write-random',
    'write-uuid',
    'insert',
    'audited-insert',
    'update-one',
  ],
  guarantees: ['convergence', 'liveness'],
  step: ({ nodeCount, keys, options }) => {
    const where = { key: drawKey(keys, options.hot), node: fc.nat({ max: nodeCount - 1 }) };
    const functions = ['write-now', 'write-sysdate', 'write-random', 'write-uuid'];
    const inserts = ['insert', 'audited-insert'];
    const others = fc.oneof(
      fc.record({ f: fc.constantFrom(...functions), ...where }),
      // Many rows hold the same value.
      fc.record({ f: fc.constantFrom(...inserts), value: fc.constantFrom('free', 'taken'), ...where }),
      fc.record({
        f: fc.constant('update-one'),
        value: fc.constant({ from: 'free', to: 'taken' }),
        ...where,
      }),
    );
    const additions = fc.record({ f: fc.constant('add'), value: fc.constant(1), ...where });
    const statement = mixed(options.adds, additions, others);
    if (options.registers === 0) return statement;
    const register = { ...where, key: where.key.map((table) => `registers/${table}`) };
    const access = fc.oneof(
      fc.record({ f: fc.constant('read'), ...register }),
      fc.record({ f: fc.constant('write'), value: fc.constant(uniqueValue), ...register }),
    );
    return mixed(options.registers, access, statement);
  },
};
