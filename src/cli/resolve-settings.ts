import { randomInt } from 'node:crypto';
import type { Preset } from '../api/target.js';
import { findNamed } from '../base/collections.js';
import { shellQuote } from '../base/escape.js';
import { isBuiltIn } from '../check/pipeline/registry.js';
import { formatJson } from '../history/format-json.js';
import { type Catalog, modulesOf } from '../run/catalog.js';
import { clustersFor } from '../run/clusters-for.js';
import { defaultFaultsWith } from '../run/possible-faults.js';
import { SettingsError } from '../run/settings-error.js';
import {
  defaultSettings,
  type RunSettings,
  type SettingName,
  settings as definitions,
} from '../run/settings.js';
import { configFileAt, NO_CONFIG } from './config-place.js';
import { type ConfigOptions, wordFor } from './load-project.js';
import { parseValue } from './parse-values.js';
import type { GivenSettings } from './settings-options.js';

/**
 * Returns the default of each setting. Some defaults depend on the target, and those of the faults and of the pause
 * before the final reads also on the given cluster, planted bugs and workload.
 */
function usualSettings(
  { target = defaultSettings.target, cluster, workload, bugs = [], regions }: Partial<RunSettings>,
  catalog: Catalog,
): Omit<RunSettings, 'seed'> {
  const known = catalog.targets.find(({ name }) => name === target);
  const planted = known?.bugs.find(
    ({ name, workload: needed }) => needed !== undefined && bugs.includes(name),
  );
  const usual = {
    cluster: known ? clustersFor(known)[0] : defaultSettings.cluster,
    workload: planted?.workload ?? known?.defaults?.workload ?? defaultSettings.workload,
  };
  const { quiescenceMs = defaultSettings.quiescenceMs } =
    catalog.workloads.find(({ name }) => name === (workload ?? usual.workload)) ?? {};
  return {
    ...defaultSettings,
    ...known?.defaults,
    ...usual,
    target,
    nodes:
      known?.nodes?.names?.length ??
      (regions
        ? Object.values(regions).reduce((sum, count) => sum + count, 0)
        : (known?.defaults?.nodes ?? defaultSettings.nodes)),
    faults: defaultFaultsWith({ target, cluster: cluster ?? usual.cluster, bugs, regions }, catalog),
    quiescenceMs,
  };
}

/** Draws the seed of a run or campaign for which none is given. */
export const randomSeed = (): string => String(randomInt(1_000_000_000));

/**
 * Returns the settings of a run: those of the command line, then those of the config file, then the defaults. The seed is
 * drawn if none is given.
 * @throws SettingsError if options contradict each other
 */
export function resolveSettings(
  { load: _load, config: _config, preset: presetName, ...typed }: GivenSettings,
  { matrix: _matrix, knownFailures: _known, ...inFile }: ConfigOptions,
  catalog: Catalog,
): RunSettings {
  const preset = presetName === undefined ? undefined : presetNamed(presetName, typed.target, catalog);
  const given = over(withPreset(preset), typed);
  // A target on the command line replaces the one of the config file, whichever way each is named.
  const replaced = given.target ?? given.bin;
  const usual = inFile.target ?? inFile.bin;
  const isOther = replaced !== undefined && usual !== undefined && replaced !== usual;
  const config = isOther ? withoutTarget(inFile) : inFile;
  const { bin, topology, ...chosen } = over(
    {
      ...config,
      ...(replaced !== undefined && { bin: undefined, target: undefined }),
      ...(given.target !== undefined && { topology: undefined }),
    },
    given,
  );
  const programs = programOptions({ bin, topology }, chosen.target);
  const named: Partial<RunSettings> = withoutUndefined({ ...chosen, ...(programs && { target: PROGRAMS }) });
  return {
    seed: randomSeed(),
    ...usualSettings(named, catalog),
    ...named,
    options: { ...config.options, ...programs, ...preset?.options, ...given.options },
    workloadOptions: { ...config.workloadOptions, ...given.workloadOptions },
  };
}

/** Returns settings with others on top. The number of nodes and their places say the same, so one replaces the other. */
function over<T extends object>(usual: T, given: GivenSettings): T & GivenSettings {
  const isSized = (given.nodes ?? given.regions) !== undefined;
  return { ...usual, ...(isSized && { nodes: undefined, regions: undefined }), ...given };
}

/** A preset with the name of its target. */
type TargetPreset = Preset & { readonly target: string };

/**
 * Returns the preset of this name.
 * @param target the only target whose presets count; undefined for any
 * @throws SettingsError if that target has none
 * @throws UnknownNameError that lists the presets there are
 */
function presetNamed(name: string, target: string | undefined, { targets }: Catalog): TargetPreset {
  const all = targets.flatMap(({ name: owner, presets = [] }) =>
    presets.map((preset) => ({ ...preset, target: owner })),
  );
  const own = all.filter((one) => target === undefined || one.target === target);
  if (own.length > 0) {
    return findNamed(target === undefined ? 'preset' : `preset of ${target}`, own, name, (one) => one.name);
  }
  const known = all.map((one) => `${one.name} (${one.target})`).join(', ');
  throw new SettingsError(`The target ${target} has no presets. There are: ${known}. Leave out --target.`);
}

/** Returns the settings of a preset, without the options of its target. */
function withPreset(preset: TargetPreset | undefined): GivenSettings {
  if (!preset) return {};
  const { name: _, summary: _summary, source: _source, options: _options, ...settings } = preset;
  return settings;
}

/** Leaves out what a config file says about its own target, which would be wrong for another. */
function withoutTarget({
  workload: _workload,
  options: _options,
  workloadOptions: _knobs,
  bugs: _bugs,
  ...config
}: ConfigOptions): ConfigOptions {
  return config;
}

/** Name of the target whose nodes are programs that speak Maelstrom's protocol. */
const PROGRAMS = 'maelstrom';

/**
 * Returns the target's options for which `--bin` and `--topology` stand; undefined where neither is given.
 * @throws SettingsError if another target is named beside them
 */
function programOptions(
  given: { readonly bin: string | undefined; readonly topology: string | undefined },
  target: string | undefined,
): RunSettings['options'] | undefined {
  const options = withoutUndefined(given);
  if (Object.keys(options).length === 0) return undefined;
  if (target === undefined || target === PROGRAMS) return options;
  throw new SettingsError(
    `--bin and --topology are for nodes that speak Maelstrom’s protocol, and not for the target ${target}: leave one of them out.`,
  );
}

function withoutUndefined<T extends object>(given: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) as ReturnType<
    typeof withoutUndefined<T>
  >;
}

/**
 * Returns the command that starts a run with exactly these settings, whatever config file is in the working directory.
 * Settings that equal their default are left out.
 */
export function commandLine(command: string, settings: RunSettings, catalog: Catalog): string {
  const target = catalog.target(settings.target);
  const workload = catalog.workload(settings.workload);
  const { bin, ...options } = settings.options;
  const isProgram = target.name === PROGRAMS && typeof bin === 'string';
  const usual = usualSettings(settings, catalog);
  // The default faults depend on the modules that are loaded.
  const hasOwnFaults = catalog.faults.some((fault) => catalog.sources.has(fault));
  const named: Partial<RunSettings> = {
    ...settings,
    target: wordFor(catalog, target),
    workload: settings.workload === usual.workload ? usual.workload : wordFor(catalog, workload),
    ...(isProgram && { options }),
  };
  const words = ['npx', 'splitbrain', command, ...(isProgram ? ['--bin', bin] : [])];
  for (const name of Object.keys(definitions) as SettingName[]) {
    const isUsual = formatJson(named[name] ?? null) === formatJson(usual[name as keyof typeof usual] ?? null);
    if (name === 'target' ? isProgram : isUsual && !(name === 'faults' && hasOwnFaults)) continue;
    words.push(...wordsFor(name, named[name]));
  }
  const faults = settings.faults.map((kind) => catalog.fault(kind));
  const checkers = catalog.checkers.filter(({ guarantee }) => !isBuiltIn(guarantee));
  const modules = modulesOf(catalog, [target, workload, ...faults, ...checkers]);
  const unnamed = modules.filter((module) => !words.includes(module));
  if (unnamed.length > 0) words.push('--load', unnamed.join(','));
  if (configFileAt() !== undefined) words.push('--config', NO_CONFIG);
  return words.map(shellQuote).join(' ');
}

/** Returns a setting as words of a command line. */
function wordsFor(name: SettingName, value: unknown): string[] {
  const { option, notation } = definitions[name];
  const flags = option.match(/(?<!\S)--?[\w-]+/g) as string[];
  const flag = flags.at(-1) as string;
  if (notation === 'assignment') {
    return Object.entries(value as RunSettings['options']).flatMap(([key, one]) => [
      flags[0] as string,
      `${key}=${typeof one === 'string' && parseValue(one) === one ? one : formatJson(one)}`,
    ]);
  }
  if (notation === 'counts') {
    const counts = Object.entries(value as Readonly<Record<string, number>>);
    return [flag, counts.map(([key, count]) => `${key}=${count}`).join(',')];
  }
  if (notation === 'patterns') return (value as readonly string[]).flatMap((pattern) => [flag, pattern]);
  if (notation === 'list') return [flag, (value as readonly string[]).join(',') || 'none'];
  return [flag, notation === 'duration' ? `${String(value)}ms` : String(value)];
}
