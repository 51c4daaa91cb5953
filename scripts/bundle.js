// Joins the compiled modules into one script, whose bytecode V8 can keep (src/bundle). Otherwise every command would wait
// while Node finds, reads and compiles hundreds of modules.
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';

/** Modules that programs begin with: what package.json exports, the command, and the threads and processes of campaigns. */
const entries = {
  index: 'src/index.js',
  checkers: 'src/checkers/index.js',
  matchers: 'src/vitest/matchers.js',
  porcupine: 'src/porcupine.js',
  cli: 'src/cli/main.js',
  'lone-seed': 'src/campaign/lone-seed.js',
  worker: 'src/campaign/worker.js',
  'plan-worker': 'src/cli/plan-worker.js',
};

/** Packages that most commands need. Others are loaded from where they are installed. */
const joined = [
  '@commander-js/extra-typings',
  'commander',
  'fast-check',
  'picocolors',
  'porcupine-ts',
  'pure-rand',
  'zod',
];

/** Bundles the compiled modules in `dist` into its folder `bundle`, with a small module for each entry. */
export async function bundle(root) {
  const dist = join(root, 'dist');
  const out = join(dist, 'bundle');
  const [script, exported] = await Promise.all([scriptOf(dist, out), exportsOf(dist, out)]);
  const scriptName = `splitbrain-${createHash('sha256').update(script).digest('hex').slice(0, 12)}.js`;
  const licenceOf = (name) => readFileSync(join(root, 'node_modules', name, 'LICENSE'), 'utf8');
  const files = {
    [scriptName]: script,
    ...Object.fromEntries(
      exported.map(({ name, names }) => [`${name}.js`, entryOf(scriptName, name, names)]),
    ),
    // Only a module can import vitest.
    'vitest.js': readFileSync(join(dist, 'src', 'vitest', 'index.js'), 'utf8').replace(/\/\/# .*/, ''),
    LICENSES: joined.map((name) => `${name}\n\n${licenceOf(name)}`).join('\n\n'),
  };
  mkdirSync(out, { recursive: true });
  // Files are replaced at once, and only those of another build go, so that a command that is running finds its own.
  const { replaceFile } = await import(pathToFileURL(join(dist, 'src', 'store', 'replace-file.js')).href);
  for (const [name, text] of Object.entries(files)) replaceFile(join(out, name), text);
  for (const name of readdirSync(out)) {
    if (!(name in files) && !name.startsWith(scriptName)) rmSync(join(out, name));
  }
}

/** Returns the script: a function, as `loadBundle` calls it, in ASCII, which is read fastest. */
async function scriptOf(dist, out) {
  const modules = Object.entries(entries).map(([name, path]) => `'${name}': () => require('./${path}')`);
  const { outputFiles } = await build({
    ...optionsFor(dist, out),
    stdin: { contents: `module.exports = { ${modules.join(', ')} };`, resolveDir: dist },
    format: 'cjs',
    define: { 'import.meta.url': 'bundleUrl' },
  });
  const code = outputFiles[0].text
    // In a script that comes from a cache, Node 20 refuses `import()`.
    .replaceAll(/(?<![.\w])import\(/g, 'importModule(')
    // esbuild leaves these characters in regular expressions and tagged templates.
    .replaceAll(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return `(function (module, require, bundleUrl, importModule) {\n'use strict';\n${code}})\n`;
}

/** Returns the name of each entry with the names of its exports. */
async function exportsOf(dist, out) {
  const { metafile } = await build({
    ...optionsFor(dist, out),
    entryPoints: Object.entries(entries).map(([name, path]) => ({ in: join(dist, path), out: name })),
    outdir: out,
    format: 'esm',
    splitting: true,
    metafile: true,
  });
  return Object.entries(metafile.outputs)
    .map(([path, { exports }]) => ({ name: basename(path, '.js'), names: exports }))
    .filter(({ name }) => name in entries);
}

/** Returns a module that exports what an entry of the script exports. */
function entryOf(scriptName, entry, names) {
  return [
    `import { loadBundle } from '../src/bundle/load-bundle.js';`,
    `const entry = loadBundle(new URL('${scriptName}', import.meta.url), '${entry}');`,
    ...names.map((name) => `export ${name === 'default' ? name : `const ${name} =`} entry.${name};`),
    '',
  ].join('\n');
}

/** Returns the options of esbuild with which modules are found and read. */
function optionsFor(dist, out) {
  const bundled = new Map(Object.entries(entries).map(([name, path]) => [join(dist, path), `./${name}.js`]));

  /** Returns the code of a module in which `import.meta.url` still leads to the files beside the module. */
  const withPlaces = (path) => {
    const place = relative(out, path).split(sep).join('/');
    return readFileSync(path, 'utf8').replaceAll(
      /new URL\('([^']+)', import\.meta\.url\)|import\.meta\.url/g,
      (whole, beside) => {
        const entry = beside && bundled.get(resolve(dirname(path), beside));
        return entry
          ? `new URL('${entry}', import.meta.url)`
          : whole.replace('import.meta.url', `new URL('${place}', import.meta.url).href`);
      },
    );
  };

  return {
    bundle: true,
    write: false,
    platform: 'node',
    target: 'node20',
    legalComments: 'none',
    // `porcupine-ts` is a link here, and a folder of the installed package.
    preserveSymlinks: true,
    // Its paths lead to the sources of packages.
    tsconfigRaw: {},
    logLevel: 'warning',
    plugins: [
      {
        name: 'splitbrain',
        setup(building) {
          building.onResolve({ filter: /^[^./]/ }, ({ path, kind }) =>
            kind === 'entry-point' || joined.some((name) => `${path}/`.startsWith(`${name}/`))
              ? undefined
              : { path, external: true },
          );
          // Error messages in 50 languages.
          building.onLoad({ filter: /zod.v4.locales.index\.js$/ }, () => ({ contents: '' }));
          building.onLoad({ filter: /dist.*\.js$/ }, ({ path }) => ({ contents: withPlaces(path) }));
        },
      },
    ],
  };
}
