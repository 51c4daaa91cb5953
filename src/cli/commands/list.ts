import { Argument, Command } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { z } from 'zod';
import type { Fault } from '../../api/fault.js';
import { pluralize } from '../../base/format.js';
import { describeOperations } from '../../check/object/model.js';
import { objectModels } from '../../check/object/models.js';
import { formats } from '../../history/formats/import.js';
import type { Catalog } from '../../run/catalog.js';
import { faultMatrix } from '../../run/fault-matrix.js';
import { defaultSettings, SettingsError } from '../../run/settings.js';
import { needsFaultyDisks } from '../../run/supported-faults.js';
import { parseList } from '../options.js';
import { loadProject } from '../project.js';
import { LOAD_HELP } from '../settings.js';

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

/** Lists the options of a schema with their defaults and choices. */
function optionRows(schema: z.ZodType): Row[] {
  const { properties = {} } = z.toJSONSchema(schema, { io: 'input' }) as {
    properties?: Record<string, JsonProperty>;
  };
  return Object.entries(properties).map(
    ([name, { description = '', default: defaultValue, enum: choices }]) => [
      name,
      `${description} ${pc.dim(`(${choices ? `${choices.join(', ')}; ` : ''}${defaultValue === undefined ? 'no default' : `default ${JSON.stringify(defaultValue)}`})`)}`,
    ],
  );
}

const formatOptions = (options: Readonly<Record<string, unknown>>): string =>
  Object.entries(options)
    .map(([option, value]) => `-o ${option}=${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .join(' ');

/** Formats options under a heading. Returns an empty string if there are none. */
function optionTable(heading: string, schema: z.ZodType): string {
  const rows = optionRows(schema);
  return rows.length === 0 ? '' : `\n  ${heading}:\n${table(rows, '    ')}`;
}

/** Formats one target or workload in detail, for `list targets NAME`. */
const details: Readonly<Record<string, (catalog: Catalog, name: string) => string>> = {
  targets(catalog, name) {
    const target = catalog.target(name);
    const { summary, operations, presets = [] } = target;
    const presetRows = presets.map(({ name: preset, summary: what, source }): Row => [
      preset,
      source === undefined ? what : `${what} (${source})`,
    ]);
    const nodes = target.defaults?.nodes ?? defaultSettings.nodes;
    const presetTable =
      presetRows.length === 0 ? '' : `\n  presets (--preset name):\n${table(presetRows, '    ')}`;
    return `${table([[name, summary]])}${optionTable(`options (-o name=value, defaults on ${pluralize(nodes, 'node')})`, target.options(nodes))}${presetTable}\n  operations: ${operations.join(', ')}`;
  },
  workloads(catalog, name) {
    const { summary, options, operations, guarantees } = catalog.workload(name);
    return `${table([[name, summary]])}${optionTable('options (-O name=value)', options)}\n  operations: ${operations.join(', ')}\n  guarantees: ${guarantees.join(', ')}`;
  },
};

function describeFault({ kind, summary, needs, mayBreak, optIn }: Fault): Row {
  const violable = mayBreak?.guarantees === 'all' ? 'any claim' : mayBreak?.guarantees.join(', ');
  const why = mayBreak ? `: may violate ${violable}, because ${mayBreak.because}` : '';
  const optInAs = (qualifier: string): Row => [kind, `${summary} ${pc.yellow(`(opt-in${qualifier})`)}`];
  if (mayBreak || optIn) return optInAs(why);
  if (needsFaultyDisks({ needs }, 'docker', {})) return optInAs(' in Docker');
  return needs.includes('diskFull') ? optInAs(' for servers in Docker') : [kind, summary];
}

/** Formats which clusters support each fault, with the reasons as footnotes. */
function formatMatrix(faults: readonly Fault[]): string {
  const { rows, footnotes } = faultMatrix(faults);
  const width = Math.max(...rows.flatMap((row) => row.slice(1).map((cell) => cell.length)));
  const align = (cells: readonly string[]): string => cells.map((cell) => cell.padEnd(width)).join('  ');
  const matrix = table(rows.map(([kind = '', ...cells]) => [kind, align(cells).trimEnd()]));
  return `${matrix}\n\n${pc.dim(footnotes.join('\n'))}`;
}

const lists: Readonly<Record<string, (catalog: Catalog) => string>> = {
  targets: ({ targets }) =>
    `${table(targets.map(({ name, summary }) => [name, summary]))}\n${pc.dim(`To see a target’s options: npx splitbrain list targets ${targets[0]?.name}`)}`,
  workloads: ({ workloads }) =>
    `${table(workloads.map(({ name, summary }) => [name, summary]))}\n${pc.dim(`To see a workload’s options: npx splitbrain list workloads ${workloads[0]?.name}`)}`,
  faults: ({ faults }) => `${table(faults.map(describeFault))}\n\n${formatMatrix(faults)}`,
  guarantees: ({ checkers }) => table(checkers.map(({ guarantee, summary }) => [guarantee, summary])),
  models: () =>
    table(
      objectModels.map((model) => [
        model.name,
        `${model.summary} ${pc.dim(`(${describeOperations(model)})`)}`,
      ]),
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
                ...(Object.keys(options).length === 0 ? [] : [pc.dim(`(with ${formatOptions(options)})`)]),
                pc.dim(`→ ${causes.join(', ')}`),
              ].join(' '),
            ]),
            '  ',
          )}`,
      )
      .join('\n\n'),
};

/** `splitbrain list` lists targets, workloads, faults and other plug-ins. */
export function listCommand() {
  return new Command('list')
    .description(
      'Lists the names that other commands accept. Name a target or workload to see its options and defaults.',
    )
    .addArgument(new Argument('<what>', 'what to list').choices(Object.keys(lists)))
    .argument('[names...]', 'targets or workloads to show in detail')
    .option('-t, --target <module>', 'also list the definitions in this module')
    .option('--load <modules>', LOAD_HELP, parseList)
    .option('--config <file>', 'read modules from this file instead of splitbrain.config.ts or .js')
    .addHelpText(
      'after',
      '\nExamples:\n  $ npx splitbrain list targets\n  $ npx splitbrain list targets leaderless',
    )
    .action(async (what, names, given) => {
      const { catalog } = await loadProject(given);
      const show = details[what];
      if (names.length > 0 && !show) {
        throw new SettingsError(
          `Only targets and workloads can be shown by name. To list all ${what}, run: npx splitbrain list ${what}`,
        );
      }
      const texts =
        show && names.length > 0 ? names.map((name) => show(catalog, name)) : [lists[what]?.(catalog)];
      process.stdout.write(`${texts.join('\n\n')}\n`);
    });
}
