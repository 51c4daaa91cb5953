import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { z } from 'zod';
import type { Checker } from '../api/checker.js';
import type { Fault } from '../api/fault.js';
import type { Target } from '../api/target.js';
import type { Workload } from '../api/workload.js';
import { SettingsError } from '../run/settings-error.js';
import { settingsSchema } from '../run/settings.js';
import { knownFailureSchema } from '../search/campaign/known-failures.js';
import { configFileAt, NO_CONFIG } from './config-place.js';

/** Values that the `define…` functions made, or names of modules that export such. */
const definitions = <T extends object>(maker: string) =>
  z
    .array(
      z.custom<T | string>((one) => typeof one === 'string' || (typeof one === 'object' && one !== null), {
        error: `expected what ${maker} returns, or the name of a module`,
      }),
    )
    .optional();

const { nodes, options, bugs } = settingsSchema.shape;

const schema = z.strictObject({
  ...settingsSchema.partial().shape,
  targets: definitions<Target>('defineTarget'),
  workloads: definitions<Workload>('defineWorkload'),
  checkers: definitions<Checker>('defineChecker'),
  // May be names of modules here.
  target: z.string().optional(),
  workload: z.string().optional(),
  faults: definitions<Fault>('defineFault'),
  bin: z.string().optional(),
  topology: z.string().optional(),
  matrix: z
    .strictObject({
      targets: z.array(z.string()).optional(),
      workloads: z.array(z.string()).optional(),
      nodes: z.array(nodes).optional(),
      options: z.array(options).optional(),
      bugs: z.array(bugs).optional(),
    })
    .optional(),
  knownFailures: z.array(knownFailureSchema).optional(),
});

/**
 * The default export of `splitbrain.config.ts`: settings under the names that they have in plans, own definitions, and the
 * matrix of `torture`.
 */
export type ConfigFile = z.infer<typeof schema>;

/**
 * Loads the given config file, or the one in the working directory, if there is one.
 * @throws SettingsError when a named file is missing, does not load, or holds what is no option
 */
export async function loadConfigFile(named?: string): Promise<ConfigFile> {
  const file = named === NO_CONFIG ? undefined : (named ?? configFileAt());
  if (file === undefined) return {};
  const path = resolve(file);
  if (!existsSync(path)) throw new SettingsError(`There is no config file ${file}.`);
  let exported: unknown;
  try {
    // Most commands have no config file.
    const { createJiti } = await import('jiti');
    exported = await createJiti(import.meta.url).import(path, { default: true });
  } catch (error) {
    throw new SettingsError(`${file} does not load: ${(error as Error).message}`);
  }
  const result = schema.safeParse(exported);
  if (!result.success) {
    throw new SettingsError(
      `${file} must export its options as the default:\n${z.prettifyError(result.error)}\nOptions: ${Object.keys(schema.shape).join(', ')}.`,
    );
  }
  return result.data;
}
