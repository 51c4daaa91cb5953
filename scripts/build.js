// Compiles the packages, the library and the command with tsc, bundles them, and builds the browser apps
// (reports/html/app, reports/serve/app).
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { bundle } from './bundle.js';

const root = join(import.meta.dirname, '..');
const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
for (const project of ['packages/porcupine-ts', 'tsconfig.build.json']) {
  execFileSync(process.execPath, [tsc, '-p', project], { cwd: root, stdio: 'inherit' });
}

await bundle(root);

// Every report of a run embeds uPlot, so its script includes uPlot's license.
const uplotLicense = readFileSync(join(root, 'node_modules', 'uplot', 'LICENSE'), 'utf8');
const apps = [
  { out: 'app', script: 'html/app/main.ts', style: 'html/style.css', notice: `/*! uPlot\n${uplotLicense}*/` },
  { out: 'store', script: 'serve/app/main.ts', style: 'serve/app/style.css', notice: '' },
];
for (const { out, script, style, notice } of apps) {
  await build({
    entryPoints: [script, style].map((path) => ({ in: join(root, 'reports', path), out })),
    outdir: join(root, 'dist', 'reports'),
    banner: { js: notice },
    bundle: true,
    minify: true,
    format: 'iife',
    target: 'es2022',
    legalComments: 'none',
    logLevel: 'warning',
  });
}
