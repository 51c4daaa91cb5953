// Compiles the packages, the library and the command with tsc, bundles them, and builds the pages' own code
// (reports/html/app, reports/serve/app).
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { bundle } from './bundle.js';

const root = join(import.meta.dirname, '..');
const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
for (const project of ['packages/porcupine-ts', 'tsconfig.build.json']) {
  execFileSync(process.execPath, [tsc, '-p', project], { cwd: root, stdio: 'inherit' });
}

await bundle(root);

const page = join(root, 'reports', 'html', 'app');
const store = join(root, 'reports', 'serve', 'app');
if (existsSync(page)) {
  const { build } = await import('esbuild');
  await build({
    entryPoints: [
      { in: join(page, 'main.ts'), out: 'app' },
      { in: join(root, 'reports', 'html', 'style.css'), out: 'app' },
      { in: join(store, 'main.ts'), out: 'store' },
      { in: join(store, 'style.css'), out: 'store' },
    ],
    outdir: join(root, 'dist', 'reports'),
    bundle: true,
    minify: true,
    format: 'iife',
    target: 'es2022',
    legalComments: 'none',
    logLevel: 'warning',
  });
}
