import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { dist } from '../../base/compiled-file.js';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import type { StartReplica } from '../../api/host.js';
import type { Target } from '../../api/target.js';
import type { Source } from '../../run/catalog.js';
import { definitionsIn } from '../../run/definitions.js';
import { bind, see, SEEN } from './captured.js';
import { given, seeClosures } from './see-closures.js';

/** Returns the file of a module: the source where a test runs sources, whose imports name the compiled file. */
function fileOf(module: URL): string {
  const file = fileURLToPath(module);
  return existsSync(file) ? file : file.replace(/js$/, 'ts');
}

/** Prepared modules by file. Preparing one takes most of a second. */
const prepared = new Map<string, Promise<string>>();

/** Bundles a module with all files that it needs, and prepares the code so that the state of its replicas can be seen. */
async function prepare(file: string): Promise<string> {
  const [{ build }, { createJiti }] = await Promise.all([import('esbuild'), import('jiti')]);
  const { outputFiles } = await build({
    entryPoints: [file],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    packages: 'external',
    alias: { 'splitbrain/replica': join(dist, 'src', 'replica.js') },
    logLevel: 'silent',
  });
  return createJiti(import.meta.url, { fsCache: false }).transform({
    source: outputFiles[0]?.text ?? '',
    filename: `${file}.cjs`,
    babel: { plugins: [seeClosures] },
  });
}

/**
 * Loads the code of a target's replicas once more, so that their whole state can be seen. Packages are loaded as they are.
 * Returns undefined if the target comes from no module.
 */
export async function loadVisible(
  target: Target,
  source: Source | undefined,
): Promise<StartReplica | undefined> {
  const file = target.module ? fileOf(target.module) : source?.file;
  if (file === undefined) return undefined;
  const code = prepared.get(file) ?? prepare(file);
  prepared.set(file, code);
  // Splitbrain's own stores do not need it, and it takes half a second to load.
  const ownPackage = target.module ? undefined : await import('../../index.js');
  const requireThere = createRequire(file);
  const module = { exports: {} as { start?: StartReplica } };
  const run: (...given: readonly unknown[]) => void = compileFunction(
    await code,
    ['module', 'exports', 'require', '__filename', '__dirname', given.see, given.bind, given.seen],
    { filename: file },
  ) as never;
  const load = (name: string): unknown => (name === 'splitbrain' ? ownPackage : requireThere(name));
  run(module, module.exports, load, file, dirname(file), see, bind, SEEN);
  const found = target.module
    ? module.exports
    : definitionsIn(module.exports).targets.find(({ name }) => name === target.name);
  return found?.start;
}
