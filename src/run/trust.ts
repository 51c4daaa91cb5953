// Plans, regressions and campaigns are data, and anybody may have written them. They can name code: modules, the command of
// Maelstrom nodes, a Docker image, and options that a target puts into its commands. None of it is used unless the command
// line or the project's config file names it too.
//
// Modules: no name from a file ever reaches `loadCatalogue`. The names only say which option would load them.
// Commands: the catalogue for a file carries a `Trust`, and `runnablePlan`, which precedes every run, checks the plan against it.
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Plan } from '../api/plan.js';
import { shellQuote } from '../base/escape.js';
import { shortPath } from '../base/files.js';
import { guaranteeGroups } from '../check/pipeline/registry.js';
import type { Value } from '../history/event.js';
import { formatJson } from '../history/json.js';
import { parseJson } from '../history/parser.js';
import { type Catalog, modulesOf, type Trust } from './catalog.js';
import { isRunFile } from './run-folder.js';

/** Thrown if a file needs a module or command that neither the command line nor the config file names. */
export class UntrustedError extends Error {
  override readonly name = 'UntrustedError';
}

/** The fields of a plan, or of the settings of a campaign's cell, that refer to code. */
export interface CodeReferences extends Pick<Plan, 'target' | 'workload' | 'options' | 'bugs' | 'image'> {
  readonly nodes: readonly string[] | number;
  readonly faults: readonly (string | { readonly kind: string })[];
  readonly required?: readonly string[] | undefined;
  readonly require?: readonly string[] | undefined;
}

const namesSchema = z.object({ modules: z.array(z.string()).default([]), target: z.string().catch('') });
const fileSchema = z.union([z.object({ plan: namesSchema }).transform(({ plan }) => plan), namesSchema]);

/**
 * Returns the modules and the target that a file names. A missing or damaged file names none; the error is reported when it is parsed.
 * @param path a plan, a regression, a run's folder or one of its files
 */
export function modulesNamedIn(path: string): {
  readonly modules: readonly string[];
  readonly target: string;
} {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory();
  const file = isFolder ? join(path, 'plan.json') : isRunFile(path) ? join(path, '..', 'plan.json') : path;
  try {
    return fileSchema.parse(parseJson(readFileSync(file, 'utf8')));
  } catch {
    return { modules: [], target: '' };
  }
}

/**
 * Returns the catalogue with which a file is read and run. It loads nothing.
 * @param modules the modules that the file names
 * @param loaded everything that the command line and the config file have loaded
 * @param named the option values and images that they name
 */
export function catalogForFile(
  modules: readonly string[],
  loaded: Catalog,
  named: Omit<Trust, 'unloaded'> = { options: [], images: [] },
): Catalog {
  const known = new Set([...loaded.sources.values()].flatMap(({ module, file }) => [module, realPath(file)]));
  const unloaded = modules.filter((module) => !known.has(module) && !known.has(realPath(module)));
  return { ...loaded, trust: { ...named, unloaded } };
}

function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}

/** Lists what a plan needs from modules that were not loaded, such as `target kv`. */
export function missingDefinitions(plan: CodeReferences, catalog: Catalog): string[] {
  if (!catalog.trust?.unloaded.length) return [];
  const target = catalog.targets.find(({ name }) => name === plan.target);
  const workload = catalog.workloads.find(({ name }) => name === plan.workload);
  const options = target?.options(nodeCountOf(plan)).safeParse(plan.options).data;
  const claims = (options && target?.claims(options, nodeCountOf(plan), plan.workload)) ?? [];
  const guarantees = [
    ...(plan.required ?? plan.require ?? []),
    ...(workload?.guarantees ?? []),
    ...claims.map(({ guarantee }) => guarantee),
  ].filter((name) => !Object.hasOwn(guaranteeGroups, name));
  const faults = plan.faults.map((fault) => (typeof fault === 'string' ? fault : fault.kind));
  const missing = [
    ...(target ? [] : [`target ${plan.target}`]),
    ...(workload ? [] : [`workload ${plan.workload}`]),
    ...faults
      .filter((name) => !catalog.faults.some(({ kind }) => kind === name))
      .map((name) => `fault ${name}`),
    ...guarantees
      .filter((name) => !catalog.checkers.some(({ guarantee }) => guarantee === name))
      .map((name) => `guarantee ${name}`),
  ];
  return [...new Set(missing)];
}

const nodeCountOf = ({ nodes }: CodeReferences): number => (typeof nodes === 'number' ? nodes : nodes.length);

/** Text that cannot be a path, an option or a second word in a command, a config file or a query. */
const PLAIN_WORD = /^(?:\w[\w.+-]*)?$/;

function isPlain(value: Value): boolean {
  if (typeof value === 'string') return PLAIN_WORD.test(value);
  if (typeof value !== 'object' || value === null) return true;
  return Object.entries(value).every(([key, inner]) => isPlain(key) && isPlain(inner));
}

/**
 * Returns the command-line options that name the programs of a plan, without those that `named` has. If a target's nodes are
 * programs, any text among its options may end up in a command, so only defaults and plain words count as data.
 */
function commandOptions(plan: CodeReferences, catalog: Catalog, named?: Trust): string[] {
  const target = catalog.targets.find(({ name }) => name === plan.target);
  const { image } = plan;
  const words = image === undefined || named?.images.includes(image) ? [] : ['--image', image];
  if (!target?.nodes) return words;
  const allowed = [target.options(nodeCountOf(plan)).safeParse({}).data ?? {}, ...(named?.options ?? [])];
  for (const [name, value] of Object.entries(plan.options)) {
    if (allowed.some((options) => isDeepStrictEqual(options[name], value))) continue;
    if (target.nodes.form === 'maelstrom' && name === 'bin') words.push('--bin', optionText(value, false));
    else if (!isPlain(value)) words.push('--option', `${name}=${optionText(value, true)}`);
  }
  return words;
}

/** Formats a value for the command line, which reads it as JSON if `isParsed` and it looks like JSON. */
function optionText(value: Value, isParsed: boolean): string {
  const isBare = typeof value === 'string' && !(isParsed && /^\s*(?:["[{\d-]|true|false|null)/.test(value));
  return isBare ? value : formatJson(value);
}

const loadOption = (modules: readonly string[] = []): string[] =>
  modules.length > 0 ? ['--load', modules.join(',')] : [];

const typed = (words: readonly string[]): string => words.map(shellQuote).join(' ');

/** Returns the sentence that says which modules of a file were not loaded, and how to load them; undefined if all were. */
export function unloadedNotice({ trust }: Catalog): string | undefined {
  if (!trust?.unloaded.length) return undefined;
  return `This file uses modules that were not loaded, because neither the command line nor the config file names them. If you trust this code, add: ${typed(loadOption(trust.unloaded))}`;
}

/** Returns why a plan from a file may not run, with the options that would allow it; undefined if it may. */
export function untrustedReason(plan: CodeReferences, catalog: Catalog): string | undefined {
  const { trust } = catalog;
  if (!trust) return undefined;
  const missing = missingDefinitions(plan, catalog);
  const words = [
    ...(missing.length > 0 ? loadOption(trust.unloaded) : []),
    ...commandOptions(plan, catalog, trust),
  ];
  if (words.length === 0) return undefined;
  const what = missing.length > 0 ? ` (${missing.join(', ')})` : '';
  return `The plan needs code that neither the command line nor the config file names${what}. If you trust this code, add: ${typed(words)}`;
}

/**
 * Checks that a plan from a file may run. Plans that were drawn from the user's own settings always may.
 * @throws UntrustedError with the options that would allow it, or with the name that no target could have produced
 */
export function requireTrusted(plan: Plan, catalog: Catalog): void {
  const why = untrustedReason(plan, catalog);
  if (why !== undefined) throw new UntrustedError(why);
  const { nodes, bugs } = catalog.target(plan.target);
  if (!catalog.trust || !nodes) return;
  // Servers get these names in their commands, config files and SQL.
  const own = [...(nodes.names ?? []), ...bugs.map(({ name }) => name)];
  const odd = [...plan.nodes, ...plan.bugs].find((name) => !isPlain(name) && !own.includes(name));
  if (odd !== undefined) {
    throw new UntrustedError(
      `The plan names the node or bug ${JSON.stringify(odd)}, which ${plan.target} does not have. Expected a plain word, such as n1.`,
    );
  }
}

/** Returns whether the user has loaded everything that a plan needs, but from other paths than the plan names. */
export function hasMovedModules(plan: CodeReferences, catalog: Catalog): boolean {
  const { trust, sources } = catalog;
  return (
    Boolean(trust?.unloaded.length) && sources.size > 0 && missingDefinitions(plan, catalog).length === 0
  );
}

/** Returns the command that replays or checks a stored run, with the options that allow the code it needs. */
export function commandForRun(
  command: 'replay' | 'check',
  path: string,
  plan: Plan,
  catalog: Catalog,
): string {
  const programs = command === 'replay' ? commandOptions(plan, catalog) : [];
  const modules = hasMovedModules(plan, catalog) ? modulesOf(catalog) : plan.modules;
  return typed(['npx', 'splitbrain', command, shortPath(path), ...loadOption(modules), ...programs]);
}
