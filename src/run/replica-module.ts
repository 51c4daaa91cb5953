import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Target } from '../api/target.js';
import { createRequire } from 'node:module';
import { compiledFile, dist } from '../base/compiled-file.js';
import type { Source } from './catalog.js';
import { ModuleError } from './load-catalog.js';

/** The module that runs on real clusters. It exports `start`. */
export interface ReplicaModule {
  readonly module: URL;
  /** Removes the temporary files that were made for it. */
  readonly remove: () => Promise<void>;
}

/** Defines `require`, with which CommonJS packages load Node's modules. */
const REQUIRE = `import { createRequire as _createRequire } from 'node:module'; const require = _createRequire(import.meta.url);`;

/**
 * Returns the target's module for replicas if it names one. Otherwise bundles the module from which the target was loaded,
 * with all packages that it uses, into one file.
 * @throws ModuleError if the target was not loaded from a module, or that cannot be bundled
 */
export async function replicaModule(target: Target, source: Source | undefined): Promise<ReplicaModule> {
  if (target.module) return { module: target.module, remove: () => Promise.resolve() };
  if (!source) {
    throw new ModuleError(
      `Real clusters run the replicas of ${target.name} in processes of their own: let its "module" name the module that exports "start", or load the target from a file.`,
    );
  }
  const folder = await mkdtemp(join(tmpdir(), 'splitbrain-replica-'));
  const remove = (): Promise<void> => rm(folder, { recursive: true, force: true });
  const outfile = join(folder, 'replica.mjs');
  const own = (path: string): string => compiledFile(new URL(path, import.meta.url));
  const text = JSON.stringify;
  try {
    const { build } = await import('esbuild');
    await build({
      stdin: {
        contents: `import * as exported from ${text(source.file)};
import { definitionsIn } from ${text(own('./definitions.js'))};
export const { start } = definitionsIn(exported).targets.find(({ name }) => name === ${text(target.name)});`,
        resolveDir: dirname(source.file),
      },
      outfile,
      bundle: true,
      platform: 'node',
      format: 'esm',
      target: 'node20',
      banner: { js: REQUIRE },
      logLevel: 'silent',
      plugins: [
        {
          name: 'splitbrain',
          // The unbundled modules of this installation, which the user's project need not have installed.
          setup: (building) =>
            building.onResolve({ filter: /^splitbrain(\/|$)/ }, ({ path }) => ({
              path: createRequire(join(dist, 'package.json')).resolve(path),
            })),
        },
      ],
    });
  } catch (error) {
    await remove();
    throw new ModuleError(
      `${source.module} cannot be bundled for a real cluster: ${(error as Error).message}`,
    );
  }
  return { module: pathToFileURL(outfile), remove };
}
