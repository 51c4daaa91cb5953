import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { compiledFile } from '../../src/base/compiled-file.js';

/** Writes modules that take Node about a second to link, and returns the entry point. */
function slowModule(directory: string): URL {
  const [depth, count] = [200, 3_000];
  const names = Array.from({ length: count }, (_, index) => `x${index}`);
  writeFileSync(join(directory, '0.mjs'), names.map((name) => `export const ${name} = 1;`).join('\n'));
  for (let i = 1; i <= depth; i++) {
    writeFileSync(join(directory, `${i}.mjs`), `export * from './${i - 1}.mjs';`);
  }
  const main = join(directory, 'main.mjs');
  writeFileSync(main, `import { ${names.join(', ')} } from './${depth}.mjs'; export default () => x0;`);
  return pathToFileURL(main);
}

test('terminating threads during startup does not crash the process', () => {
  const directory = mkdtempSync(join(tmpdir(), 'splitbrain-threads-'));
  try {
    const code = `
      import { startThreads } from ${JSON.stringify(pathToFileURL(compiledFile(new URL('../../src/base/thread-pool.ts', import.meta.url))))};
      for (let waitMs = 100; waitMs <= 500; waitMs += 100) {
        const pool = startThreads({ module: new URL(${JSON.stringify(slowModule(directory))}), count: 2 });
        await new Promise((resolve) => setTimeout(resolve, waitMs));
        await pool.destroy();
      }
      console.log('still there');`;
    const printed = execFileSync(process.execPath, ['--input-type=module', '--eval', code], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    expect(printed).toBe('still there\n');
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
