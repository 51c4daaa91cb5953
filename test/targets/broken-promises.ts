import fc from 'fast-check';
import { z } from 'zod';
import type { Target } from '../../src/api/target.js';
import { builtIn } from '../../src/cli/builtins.js';
import type { Value } from '../../src/history/event.js';
import { defaultSettings } from '../../src/run/settings.js';
import { supportsWorkload } from '../../src/run/validate-settings.js';
import { checkedSeeds } from '../run/checked-seeds.js';

/** Number of runs, each with its own options, workload and number of nodes. */
const RUNS = Number(process.env['RUNS'] ?? 50);

/**
 * Runs a target with options that are drawn at random, and returns what it promised and did not keep.
 * @param others values to draw for options that have no list of choices
 */
export async function brokenClaims<Options extends Record<string, Value>>(
  target: Target<Options>,
  others: Readonly<Record<string, readonly Value[]>> = {},
): Promise<readonly string[]> {
  const { properties = {} } = z.toJSONSchema(target.options(5), { io: 'input' });
  const choices = Object.entries(properties).flatMap(([name, schema]) => {
    const values = others[name] ?? (typeof schema === 'object' ? schema.enum : undefined);
    return values ? [[name, values] as const] : [];
  });
  const settings = fc
    .record({
      options: fc
        .subarray(choices)
        .chain((some) =>
          fc.tuple(...some.map(([name, values]) => fc.constantFrom(...values).map((one) => [name, one]))),
        )
        .map((drawn) => Object.fromEntries(drawn) as Readonly<Record<string, Value>>),
      workload: fc.constantFrom(
        ...builtIn.workloads.filter((workload) => supportsWorkload(target, workload)).map(({ name }) => name),
      ),
      nodes: fc.integer({ min: 2, max: 5 }),
    })
    .filter(({ options, nodes }) => {
      const { success, data } = target.options(nodes).safeParse(options);
      const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
      return success && target.validate?.(data, names, [], []) === undefined;
    });
  const broken: string[] = [];
  for (const [index, drawn] of fc.sample(settings, { seed: 1, numRuns: RUNS }).entries()) {
    const run = {
      ...defaultSettings,
      ...drawn,
      target: target.name,
      faults: ['partition', 'clock', 'kill', 'pause', 'loss'],
      seed: `options-${index}`,
      timeLimitMs: 2_000,
    };
    for await (const { seed, verdict } of checkedSeeds(run, 1, { claimedOnly: true })) {
      if (verdict.valid === false) {
        broken.push(`${seed} ${JSON.stringify(drawn)}: ${verdict.reasons.join(' ')}`);
      }
    }
  }
  return broken;
}
