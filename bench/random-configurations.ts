// Generates random valid configurations of the reference stores. No bug is planted, so every failure is a real bug in
// a store, a claim or a checker. Options are generated from their schemas, so new ones are covered automatically.
import { z, type ZodType } from 'zod';
import { regionNames } from '../src/api/regions.js';
import type { Target } from '../src/api/target.js';
import { stream } from '../src/base/random.js';
import { builtIn } from '../src/cli/builtins.js';
import { commandLine, type GivenSettings, resolveSettings } from '../src/cli/settings.js';
import type { Value } from '../src/history/event.js';
import { drawPlan } from '../src/run/draw-plan.js';
import { type RunSettings, SettingsError } from '../src/run/settings.js';
import { supportsWorkload } from '../src/run/validate-settings.js';
import { runSeed } from '../src/search/campaign/run-seed.js';
import { drawSwarm } from '../src/search/campaign/swarm.js';

/** The reference stores, repeated roughly in proportion to the number of their options. */
const STORES = Object.entries({
  'single-leader': 7,
  leaderless: 5,
  'multi-leader': 4,
  transactional: 3,
  'text-server': 1,
}).flatMap(([name, weight]) => Array.from({ length: weight }, () => name));

/** Values for durations, in milliseconds, and for other numbers without a small maximum. */
const DURATIONS_MS = [0, 1, 5, 20, 50, 100, 200, 400, 1_000, 3_000];
const COUNTS = [0, 1, 2, 3, 5, 8, 16, 32];
const SHARES = [0, 0.1, 0.3, 0.5, 0.9, 1];

/** A source of random choices. */
class Dice {
  readonly #unit: () => number;

  constructor(seed: string) {
    this.#unit = stream(seed, 'configuration').unit;
  }

  chance(probability: number): boolean {
    return this.#unit() < probability;
  }

  between(min: number, max: number): number {
    return min + Math.floor(this.#unit() * (max - min + 1));
  }

  pick<T>(values: readonly T[]): T {
    return values[this.between(0, values.length - 1)] as T;
  }
}

/** Returns candidate values for a schema property. Invalid ones are filtered out later. */
function candidatesFor(name: string, property: z.core.JSONSchema.JSONSchema): readonly Value[] {
  if (property.enum) return property.enum;
  if (property.type === 'boolean') return [true, false];
  if (property.type === 'string') return ['', 'x', 'k'];
  if (name.endsWith('Ms')) return DURATIONS_MS;
  const { maximum = Infinity } = property;
  if (property.type === 'number' && maximum <= 1) return SHARES;
  return maximum <= 8 ? Array.from({ length: maximum + 1 }, (_, count) => count) : COUNTS;
}

/**
 * Generates values for a random subset of a schema's properties, keeping only those that are valid together with
 * `base`.
 */
function drawProperties(
  dice: Dice,
  schema: ZodType,
  share: number,
  base: object = {},
): Record<string, Value> {
  const drawn: Record<string, Value> = {};
  const { properties = {} } = z.toJSONSchema(schema, { io: 'input' });
  for (const [name, property] of Object.entries(properties)) {
    if (typeof property !== 'object' || !dice.chance(share)) continue;
    const value = dice.pick(candidatesFor(name, property));
    if (schema.safeParse({ ...base, ...drawn, [name]: value }).success) drawn[name] = value;
  }
  return drawn;
}

function drawRegions(dice: Dice): Record<string, number> {
  const regions = Array.from({ length: dice.between(2, 3) }, () => dice.pick(regionNames));
  return Object.fromEntries(regions.map((region) => [region, dice.between(1, 2)]));
}

/** Selects fault kinds. Faults that suspend claims are rare, because little can fail under them. */
function drawFaults(dice: Dice, { adminCommands = [] }: Target, hasRegions: boolean): string[] {
  const possible = builtIn.faults.filter(
    ({ adminCommand, needsRegions, mayBreak }) =>
      (adminCommand === undefined || adminCommands.includes(adminCommand)) &&
      (hasRegions || !needsRegions) &&
      (mayBreak?.guarantees !== 'all' || dice.chance(0.15)),
  );
  const count = dice.pick([0, 1, 2, 2, 3, 3, 4, 8]);
  return [...new Set(Array.from({ length: count }, () => dice.pick(possible).kind))];
}

function drawSettings(dice: Dice, target: Target): GivenSettings {
  const preset = target.presets && dice.chance(0.2) ? dice.pick(target.presets) : undefined;
  const supported = builtIn.workloads.filter((workload) => supportsWorkload(target, workload));
  const workload =
    preset?.workload && dice.chance(0.5) ? builtIn.workload(preset.workload) : dice.pick(supported);
  const regions = preset?.regions ?? (!preset && dice.chance(0.2) ? drawRegions(dice) : undefined);
  const nodes = regions
    ? Object.values(regions).reduce((sum, count) => sum + count)
    : (preset?.nodes ?? (preset ? 5 : dice.pick([1, 2, 2, 3, 3, 3, 3, 4, 5, 5, 7])));
  const timeLimitMs = dice.pick([1_000, 1_000, 1_000, 1_000, 1_000, 1_500, 1_500, 2_000, 2_000, 5_000]);
  const schema = target.options(nodes);
  // Most claims depend on the defaults, so configurations often change only a few options.
  const changed = dice.pick(preset ? [0, 0.05, 0.15] : [0.05, 0.1, 0.2, 0.3, 0.6]);
  return {
    target: target.name,
    ...(preset && { preset: preset.name }),
    ...(regions ? { regions } : { nodes }),
    workload: workload.name,
    options: drawProperties(
      dice,
      schema,
      target.name === 'single-leader' ? changed : 1.5 * changed,
      preset?.options,
    ),
    workloadOptions: drawProperties(dice, workload.options, 0.2),
    faults: drawFaults(dice, target, regions !== undefined),
    timeLimitMs,
    rate: dice.pick([30, 50, 80, 80, 120, 120, 200, 320]),
    concurrency: dice.between(1, 12),
    faultIntervalMs: dice.between(100, timeLimitMs / 2),
    faultDurationMs: dice.between(50, timeLimitMs / 2),
  };
}

/** Returns a valid configuration, determined by the seed and the number. */
export function drawConfiguration(seed: string, number: number): RunSettings {
  const name = `${seed}${number}`;
  const dice = new Dice(name);
  const target = builtIn.target(dice.pick(STORES));
  for (;;) {
    try {
      const settings = resolveSettings({ ...drawSettings(dice, target), seed: name }, {}, builtIn);
      drawPlan({ ...settings, timeLimitMs: 1 }, builtIn);
      return settings;
    } catch (error) {
      if (!(error instanceof SettingsError)) throw error;
    }
  }
}

/** The result of one seed of a configuration. */
export interface SeedResult {
  readonly valid: boolean | 'unknown';
  /** For a failure or crash: what went wrong, and the command that reproduces it. */
  readonly failure?: string;
}

/** Runs one seed of a configuration. Seeds after the first vary faults, rates and clients, as campaigns do. */
export async function runConfiguration(configuration: RunSettings, index: number): Promise<SeedResult> {
  const seeded = { ...configuration, seed: `${configuration.seed}-${index}` };
  const settings = index === 0 ? seeded : drawSwarm(seeded, builtIn);
  const { valid, failures, crash } = await runSeed(
    { number: index, cell: configuration.seed, settings },
    builtIn,
  );
  if (valid !== false) return { valid };
  const summary = crash ?? failures.map(({ guarantee, kind }) => `${kind} (${guarantee})`).join(', ');
  return { valid, failure: `${summary}\n  ${commandLine('test', settings, builtIn)}` };
}
