import { expect, test } from 'vitest';
import { z } from 'zod';
import { optionProblems } from '../../src/run/validate-settings.js';

const schema = z
  .strictObject({
    w: z.int().min(1).max(5).default(3),
    leaseMs: z.number().positive().default(1),
    retries: z.int().min(0).default(0),
    concern: z.literal([1, 'majority']).default(1),
    latency: z.number().min(0).nullable().default(null),
    sync: z.boolean().default(true),
    name: z.string().default('a'),
    even: z.int().max(8, 'there are only 8 disks').multipleOf(2).default(2),
  })
  .refine(({ sync, w }) => sync || w > 1, { message: 'sync=false needs w of 2 or more', path: ['w'] });

test.each([
  [{ w: 'banana' }, 'w: expected an integer from 1 to 5, but got "banana".'],
  [{ w: 9 }, 'w: expected an integer from 1 to 5, but got 9.'],
  [{ leaseMs: 0 }, 'leaseMs: expected a number above 0, but got 0.'],
  [{ retries: 1.5 }, 'retries: expected an integer of at least 0, but got 1.5.'],
  [{ concern: 2 }, 'concern: expected 1 or majority, but got 2.'],
  [{ latency: 'x' }, 'latency: expected a number of at least 0 or null, but got "x".'],
  [{ sync: 'yes' }, 'sync: expected true or false, but got "yes".'],
  [{ name: 1 }, 'name: expected a string, but got 1.'],
  [
    { ww: 1 },
    'Unknown option "ww". Available options: w, leaseMs, retries, concern, latency, sync, name, even.',
  ],
  [{ even: 10 }, 'even: there are only 8 disks'],
  [{ even: 3 }, 'even: Invalid number: must be a multiple of 2'],
  [{ sync: false, w: 1 }, 'w: sync=false needs w of 2 or more'],
])('optionProblems describes the problem with %j', (given, problem) => {
  expect(optionProblems(schema, given)).toEqual([problem]);
});

test('optionProblems names an option that is missing', () => {
  expect(optionProblems(z.strictObject({ bin: z.string() }), {})).toEqual([
    'bin: expected a string, but got nothing.',
  ]);
});
