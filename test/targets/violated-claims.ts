import fc from 'fast-check';
import { z } from 'zod';
import type { Target } from '../../src/api/target.js';
import { builtIn } from '../../src/cli/builtins.js';
import type { Value } from '../../src/history/event.js';
import { defaultSettings } from '../../src/run/settings.js';
import { supportsWorkload } from '../../src/run/validate-settings.js';
import { checkedSeeds } from '../run/checked-seeds.js';

/** Number of runs, each with different options, workload and cluster size. */
const RUNS = Number(process.env['RUNS'] ?? 50);

/**
 * Runs a target with random options, and describes each run that violates a claim.
 * @param candidates the values to choose from for options that are not enumerations
 */
export async function violatedClaims<Options extends Record<string, Value>>(
  target: Target<Options>,
  candidates: Readonly<Record<string, readonly Value[]>> = {},
): Promise<readonly string[]> {
  const { properties = {} } = z.toJSONSchema(target.options(5), { io: 'input' });
  const choices = Object.entries(properties).flatMap(([name, schema]) => {
    const values = candidates[name] ?? (typeof schema === 'object' ? schema.enum : undefined);
    return values ? [[name, values] as const] : [];
  });
  const settings = fc
    .record({
      options: fc
        .subarray(choices)
        .chain((subset) =>
          fc.tuple(
            ...subset.map(([name, values]) => fc.constantFrom(...values).map((value) => [name, value])),
          ),
        )
        .map((sample) => Object.fromEntries(sample) as Readonly<Record<string, Value>>),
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
  const violations: string[] = [];
  for (const [index, sample] of fc.sample(settings, { seed: 1, numRuns: RUNS }).entries()) {
    const run = {
      ...defaultSettings,
      ...sample,
      target: target.name,
      faults: ['partition', 'clock', 'kill', 'pause', 'loss'],
      seed: `options-${index}`,
      timeLimitMs: 2_000,
    };
    for await (const { seed, verdict } of checkedSeeds(run, 1, { claimedOnly: true })) {
      if (verdict.valid === false) {
        violations.push(`${seed} ${JSON.stringify(sample)}: ${verdict.reasons.join(' ')}`);
      }
    }
  }
  return violations;
}
