import { Argument, Command } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { z } from 'zod';
import { unsupportedByCluster } from '../../api/cluster.js';
import type { MayBreak } from '../../api/fault.js';
import { pluralize } from '../../base/format.js';
import { understoodBy } from '../../check/object/model.js';
import { objectModels } from '../../check/object/models.js';
import { formats } from '../../history/formats/format.js';
import type { Catalog } from '../../run/catalog.js';
import { SettingsError } from '../../run/settings-error.js';
import { defaultSettings } from '../../run/settings.js';
import { loadProject } from '../load-project.js';
import { parseList } from '../parse-values.js';
import { LOAD_HELP } from '../settings-options.js';

type Row = readonly [name: string, text: string];

/** Formats rows with aligned columns. */
function table(rows: readonly Row[], indent = ''): string {
  const width = Math.max(...rows.map(([name]) => name.length));
  return rows.map(([name, text]) => `${indent}${pc.bold(name.padEnd(width))}  ${text}`).join('\n');
}

interface JsonProperty {
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
}

/** Lists the options of a schema, with defaults and choices. */
function optionRows(schema: z.ZodType): Row[] {
  const { properties = {} } = z.toJSONSchema(schema, { io: 'input' }) as {
    properties?: Record<string, JsonProperty>;
  };
  return Object.entries(properties).map(([name, { description = '', default: standard, enum: choices }]) => [
    name,
    `${description} ${pc.dim(`(${choices ? `${choices.join(', ')}; ` : ''}${standard === undefined ? 'no default' : `default ${JSON.stringify(standard)}`})`)}`,
  ]);
}

function wordsFor({ guarantees }: MayBreak): string {
  return guarantees === 'all' ? 'every promise' : guarantees.join(', ');
}

const optionWords = (options: Readonly<Record<string, unknown>>): string =>
  Object.entries(options)
    .map(([option, value]) => `-o ${option}=${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .join(' ');

/** Formats options under a heading; empty if there are none. */
function optionTable(heading: string, schema: z.ZodType): string {
  const rows = optionRows(schema);
  return rows.length === 0 ? '' : `\n  ${heading}:\n${table(rows, '    ')}`;
}

/** Full descriptions of targets and workloads, which are printed if their names are given. */
const inFull: Readonly<Record<string, (catalog: Catalog, name: string) => string>> = {
  targets(catalog, name) {
    const target = catalog.target(name);
    const { summary, operations, presets = [] } = target;
    const useCases = presets.map(({ name: called, summary: what, source }): Row => [
      called,
      source === undefined ? what : `${what} (${source})`,
    ]);
    const nodes = target.defaults?.nodes ?? defaultSettings.nodes;
    const shown = useCases.length === 0 ? '' : `\n  presets (--preset name):\n${table(useCases, '    ')}`;
    return `${table([[name, summary]])}${optionTable(`options (-o name=value, defaults on ${pluralize(nodes, 'node')})`, target.options(nodes))}${shown}\n  operations: ${operations.join(', ')}`;
  },
  workloads(catalog, name) {
    const { summary, options: workloadOptions, operations, guarantees: checks } = catalog.workload(name);
    return `${table([[name, summary]])}${optionTable('knobs (-k name=value)', workloadOptions)}\n  operations: ${operations.join(', ')}\n  judged by: ${checks.join(', ')}`;
  },
};

const lists: Readonly<Record<string, (catalog: Catalog) => string>> = {
  targets: ({ targets }) =>
    `${table(targets.map(({ name, summary }) => [name, summary]))}\n${pc.dim(`Options of one: npx splitbrain list targets ${targets[0]?.name}`)}`,
  workloads: ({ workloads }) =>
    `${table(workloads.map(({ name, summary }) => [name, summary]))}\n${pc.dim(`Knobs of one: npx splitbrain list workloads ${workloads[0]?.name}`)}`,
  faults: ({ faults }) =>
    table(
      faults.map(({ kind, summary, needs, mayBreak, optIn }) => {
        const able = (['simulation', 'processes', 'docker'] as const).filter((cluster) =>
          needs.every((capability) => unsupportedByCluster[cluster][capability] === undefined),
        );
        const why = mayBreak ? `: may break ${wordsFor(mayBreak)}, because ${mayBreak.because}` : '';
        const named = mayBreak || optIn ? ` ${pc.yellow(`only when named${why}`)}` : '';
        return [kind, `${summary} ${pc.dim(`(${able.join(', ')})`)}${named}`];
      }),
    ),
  checkers: ({ checkers }) => table(checkers.map(({ guarantee, summary }) => [guarantee, summary])),
  models: () =>
    table(
      objectModels.map((model) => [model.name, `${model.summary} ${pc.dim(`(${understoodBy(model)})`)}`]),
    ),
  formats: () => table(formats.map(({ name, summary }) => [name, summary])),
  bugs: ({ targets }) =>
    targets
      .map(
        ({ name, bugs }) =>
          `${name}\n${table(
            bugs.map(({ name: bug, summary, causes, options = {} }) => [
              bug,
              [
                summary,
                ...(Object.keys(options).length === 0 ? [] : [pc.dim(`(with ${optionWords(options)})`)]),
                pc.dim(`→ ${causes.join(', ')}`),
              ].join(' '),
            ]),
            '  ',
          )}`,
      )
      .join('\n\n'),
};

/** `splitbrain list` lists targets, workloads, faults and more. */
export function listCommand() {
  return new Command('list')
    .description(
      'Lists the names that other commands take. Targets and workloads that are named are shown with their options and defaults.',
    )
    .addArgument(new Argument('<what>', 'what to list').choices(Object.keys(lists)))
    .argument('[names...]', 'targets or workloads to show in full')
    .option('-t, --target <module>', 'also list the targets, workloads, faults and checkers of this module')
    .option('--load <modules>', LOAD_HELP, parseList)
    .option('--config <file>', 'read modules from this file instead of splitbrain.config.ts or .js')
    .addHelpText(
      'after',
      '\nExamples:\n  $ npx splitbrain list targets\n  $ npx splitbrain list targets leaderless',
    )
    .action(async (what, names, given) => {
      const { catalog } = await loadProject(given);
      const show = inFull[what];
      if (names.length > 0 && !show) {
        throw new SettingsError(
          `Only targets and workloads are shown by name. All ${what}: npx splitbrain list ${what}.`,
        );
      }
      const texts =
        show && names.length > 0 ? names.map((name) => show(catalog, name)) : [lists[what]?.(catalog)];
      process.stdout.write(`${texts.join('\n\n')}\n`);
    });
}
