import fc, { type Arbitrary } from 'fast-check';
import type { ZodType } from 'zod';
import type { Plan } from '../../api/plan.js';
import type { Target } from '../../api/target.js';
import { stream } from '../../base/random.js';
import type { Value } from '../../history/event.js';
import type { Catalog } from '../../run/catalog.js';
import type { RunSettings } from '../../run/settings.js';

/** The values drawn for a seed; factors multiply the values in the settings. */
interface Draw {
  readonly faults: readonly string[];
  readonly rate: number;
  readonly concurrency: number;
  readonly faultInterval: number;
  readonly faultDuration: number;
}

/** Maximum number of fault kinds in most runs: the fewer kinds, the more faults of each. */
const FEW_KINDS = 3;

/** Draws a factor between `1 / most` and `most`, evenly on a logarithmic scale. */
function factor(most: number): Arbitrary<number> {
  return fc.integer({ min: -20, max: 20 }).map((step) => Math.round(most ** (step / 20) * 100) / 100);
}

/**
 * Draws a seed's own settings around those given: which faults, how often and how long, how many clients and how fast
 * (Groce et al., "Swarm testing", ISSTA 2012: whatever one seed leaves out gives the rest more room). The behaviour of
 * the network is drawn with the plan. The result is ordinary settings, so plan and report show all of it.
 */
export function drawSwarm(settings: RunSettings, catalog: Catalog): RunSettings {
  const { faults, rate, concurrency, faultIntervalMs, faultDurationMs } = settings;
  const arbitrary: Arbitrary<Draw> = fc.record({
    faults: fc.oneof(
      { weight: 4, arbitrary: fc.subarray([...faults], { maxLength: Math.min(FEW_KINDS, faults.length) }) },
      { weight: 2, arbitrary: fc.subarray([...faults]) },
      { weight: 1, arbitrary: fc.constant(faults) },
    ),
    rate: factor(2),
    concurrency: factor(2),
    faultInterval: factor(3),
    faultDuration: factor(3),
  });
  const { generator } = stream(settings.seed, 'swarm');
  const drawn = arbitrary.generate(new fc.Random(generator), undefined).value;
  return {
    ...settings,
    options: tunedOptions(settings, catalog),
    faults: drawn.faults,
    rate: round(rate * drawn.rate),
    concurrency: Math.max(1, Math.round(concurrency * drawn.concurrency)),
    faultIntervalMs: Math.round(faultIntervalMs * drawn.faultInterval),
    faultDurationMs: Math.round(faultDurationMs * drawn.faultDuration),
  };
}

const round = (rate: number): number => Math.max(1, Math.round(rate));

/** Draws options for the target's tunings; each keeps its value in half of the seeds. */
function tunedOptions(
  { target: name, nodes, options, seed, regions }: RunSettings,
  catalog: Catalog,
): RunSettings['options'] {
  const target = catalog.target(name);
  const { unit } = stream(seed, 'tunings');
  const drawn: Record<string, Value> = {};
  // Between places the timeouts of replicas follow the distance, unless one of them is given.
  const isTuned = ([option]: readonly [string, unknown]): boolean =>
    regions === undefined || !target.timeouts?.includes(option);
  for (const [option, values] of Object.entries(target.swarmOptions ?? {}).filter(isTuned)) {
    const choice = values[Math.floor(unit() * 2 * values.length)];
    if (choice !== undefined && !Object.hasOwn(options, option)) drawn[option] = choice;
  }
  const tuned = { ...options, ...drawn };
  return claimsKey(target, tuned, nodes) === claimsKey(target, options, nodes) ? tuned : options;
}

/**
 * Returns the guarantees that a target promises under the given options as one text, so that two sets of promises can be
 * compared.
 */
export function claimsKey(target: Target, options: Plan['options'], nodeCount: number): string {
  return target
    .claims(target.options(nodeCount).parse(options), nodeCount)
    .map(({ guarantee }) => guarantee)
    .join();
}

/**
 * Returns the options of a plan's target with one of its tunings made smaller, if the target promises the same with them;
 * the smallest value of each tuning comes first. For example, a store that takes a snapshot after every few log entries
 * shows in a few operations what otherwise takes hundreds.
 */
export function smallerSwarmOptions(
  { target: name, options, nodes }: Plan,
  catalog: Catalog,
): Plan['options'][] {
  const target = catalog.target(name);
  const before = claimsKey(target, options, nodes.length);
  return Object.entries(target.swarmOptions ?? {}).flatMap(([tuning, values]) => {
    const now = options[tuning];
    const smaller = values.filter(
      (value): value is number => typeof value === 'number' && typeof now === 'number' && value < now,
    );
    return smaller
      .sort((a, b) => a - b)
      .map((value) => ({ ...options, [tuning]: value }))
      .filter((tuned) => claimsKey(target, tuned, nodes.length) === before);
  });
}

/**
 * Returns target options that fit a plan with another number of nodes, the likeliest first:
 * 1. options that equal the target's default for the old number get its default for the new one;
 * 2. all options unchanged;
 * 3. options that equal the old number of nodes get the new number.
 */
export function optionsForNodeCount(
  { target, options, nodes }: Plan,
  count: number,
  catalog: Catalog,
): Plan['options'][] {
  const schemaFor = (nodeCount: number): ZodType => catalog.target(target).options(nodeCount);
  const [chosen, chooses] = [nodes.length, count].map(
    (nodeCount) => schemaFor(nodeCount).safeParse({}).data as Plan['options'] | undefined,
  );
  const changed = (change: (name: string, value: Value) => Value | undefined): Plan['options'] =>
    Object.fromEntries(Object.entries(options).map(([name, value]) => [name, change(name, value) ?? value]));
  const ways = [
    changed((name, value) => (chosen?.[name] === value ? chooses?.[name] : value)),
    options,
    changed((_, value) => (value === nodes.length ? count : value)),
  ];
  const fitting = ways.flatMap((way) => {
    const { success, data } = schemaFor(count).safeParse(way);
    return success ? [data as Plan['options']] : [];
  });
  return [...new Map(fitting.map((way) => [JSON.stringify(way), way])).values()];
}
