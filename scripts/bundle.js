// Bundles the compiled modules with esbuild. Without a bundle, every command would wait for Node to resolve, read and
// compile hundreds of modules.
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { build } from 'esbuild';

/** Entry points besides the package's exports: the CLI, and the programs that it runs in threads and processes. */
const programs = {
  cli: 'src/cli.js',
  'isolated-seed': 'src/cli/isolated-seed.js',
  worker: 'src/cli/worker.js',
};

/** Dependencies that most commands need. All others stay external. */
const bundledPackages = [
  '@commander-js/extra-typings',
  'commander',
  'fast-check',
  'get-east-asian-width',
  'picocolors',
  'porcupine-ts',
  'pure-rand',
  'zod',
];

/** Defines `require`, which the CommonJS dependencies use to load Node's own modules. */
const REQUIRE = `import { createRequire as _createRequire } from 'node:module'; const require = _createRequire(import.meta.url);`;

/** Bundles the modules in `dist` into `dist/bundle`: one file per entry point, plus the chunks that they share. */
export async function bundle(root) {
  const dist = join(root, 'dist');
  const out = join(dist, 'bundle');
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const exported = Object.entries(manifest.exports).filter(([, paths]) => paths.module);

  // Built-in plug-ins import `splitbrain` by name. Inside `dist`, that name must resolve to the unbundled modules, or
  // code that runs without the bundle, such as a replica process, would load the kernel twice.
  const exports = exported.map(([name, paths]) => [name, paths.module.replace('./dist/', './')]);
  writeFileSync(
    join(dist, 'package.json'),
    JSON.stringify({ name: manifest.name, type: 'module', exports: Object.fromEntries(exports) }),
  );

  const entries = new Map([
    ...exported.map(([, paths]) => [join(root, paths.module), basename(paths.default, '.js')]),
    ...Object.entries(programs).map(([name, path]) => [join(dist, path), name]),
  ]);
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: [...entries].map(([path, name]) => ({ in: path, out: name })),
    outdir: out,
    bundle: true,
    splitting: true,
    metafile: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    banner: { js: REQUIRE },
    legalComments: 'none',
    // `porcupine-ts` is a symbolic link in a clone, but a folder in the installed package.
    preserveSymlinks: true,
    // The paths in tsconfig.json point to TypeScript sources.
    tsconfigRaw: {},
    logLevel: 'warning',
    plugins: [{ name: 'splitbrain', setup: (bundler) => configure(bundler, manifest.name, out, entries) }],
  });

  const written = new Set(Object.keys(metafile.outputs).map((path) => basename(path)));
  for (const name of readdirSync(out)) if (!written.has(name)) rmSync(join(out, name));
  const licenseOf = (name) =>
    ['LICENSE', 'license'].map((file) => join(root, 'node_modules', name, file)).find(existsSync);
  const licenses = [...bundledPackages, 'uplot'].map(
    (name) => `${name}\n\n${readFileSync(licenseOf(name), 'utf8')}`,
  );
  writeFileSync(join(out, 'LICENSES'), licenses.join('\n\n'));
}

function configure(bundler, self, out, entries) {
  const isBundled = (path) => [self, ...bundledPackages].some((name) => `${path}/`.startsWith(`${name}/`));
  bundler.onResolve({ filter: /^[^./]/ }, ({ path, kind }) =>
    kind === 'entry-point' || isBundled(path) ? undefined : { path, external: true },
  );
  // Zod's error messages in 50 languages.
  bundler.onLoad({ filter: /zod.v4.locales.index\.js$/ }, () => ({ contents: '' }));
  bundler.onLoad({ filter: /dist.*\.js$/ }, ({ path }) => ({
    contents: withOriginalUrl(path, out, entries),
  }));
}

/**
 * Returns the code of a module with `import.meta.url` pointing to its original location, where the files that it refers
 * to are. esbuild has no option for this. A URL of another entry point points to the bundled one instead.
 */
function withOriginalUrl(path, out, entries) {
  const original = relative(out, path).split(sep).join('/');
  return readFileSync(path, 'utf8').replaceAll(
    /new URL\('([^']+)', import\.meta\.url\)|import\.meta\.url/g,
    (expression, sibling) => {
      const entry = sibling && entries.get(resolve(dirname(path), sibling));
      return entry
        ? `new URL('./${entry}.js', import.meta.url)`
        : expression.replace('import.meta.url', `new URL('${original}', import.meta.url).href`);
    },
  );
}
