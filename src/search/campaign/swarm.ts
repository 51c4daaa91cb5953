import fc, { type Arbitrary } from 'fast-check';
import { stream } from '../../base/random.js';
import type { Value } from '../../history/event.js';
import { builtIn, type Catalog } from '../../run/catalog.js';
import type { RunSettings } from '../../run/settings.js';
import { claimed } from './promised.js';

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
export function drawSwarm(settings: RunSettings, catalog: Catalog = builtIn): RunSettings {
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
  return claimed(target, tuned, nodes) === claimed(target, options, nodes) ? tuned : options;
}
