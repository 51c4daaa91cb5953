import { cpSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root, textOf } from './documented-commands.js';
import { runInProcess } from './run-in-process.js';

/** The matrix of docs/torture.md, which has to be one that `torture` takes. */
const matrix = /```js\n(\/\/ nightly\.config\.js\n[^]*?)```/;

/** A run that breaks a promise, for what is said of failures. */
const failure = 'failure';

/**
 * Makes the working directory a new folder with what the documentation speaks of: the sample histories, where a clone and where a
 * project has them, a matrix, and a run that failed, which is also `store/latest`.
 */
export async function enterDocumentationFolder(): Promise<void> {
  process.chdir(mkdtempSync(join(tmpdir(), 'splitbrain-documentation-')));
  for (const place of ['.', 'node_modules/splitbrain']) {
    cpSync(join(root, 'examples', 'histories'), join(place, 'examples', 'histories'), { recursive: true });
  }
  const [, config = ''] = matrix.exec(textOf('docs/torture.md')) ?? [];
  for (const name of ['nightly.config.js', 'nightly.config.ts']) writeFileSync(name, config);
  writeFileSync('package.json', '{ "type": "module" }');
  const brief = ['--time-limit', '300ms', '--quiescence', '100ms', '--fault-interval', '100ms'];
  await runInProcess([
    'test',
    '--nodes',
    '1',
    '--bug',
    'amnesia',
    '--faults',
    'kill',
    ...brief,
    '--seed',
    '1',
  ]);
  cpSync(realpathSync('store/latest'), failure, { recursive: true });
}

/** Leaves that folder and removes it. */
export function leaveDocumentationFolder(): void {
  const folder = process.cwd();
  process.chdir(root);
  rmSync(folder, { recursive: true, force: true });
}

/** A documented command with the names that this folder has for what the text can only hint at. */
export function withRealNames(words: readonly string[]): string[] {
  const [command = ''] = words;
  return words.map((word) => {
    if (word.includes('…') || (command === 'corpus' && word === 'store/latest')) return failure;
    // Any campaign of the same matrix will do for an earlier night, and any part for the parts of one.
    if (word === 'nights/') return 'store/campaigns';
    if (/^shards?[-/]/.test(word)) return part();
    return word.replace(/^\/tmp\//, 'corpus/');
  });
}

/** The folder of a part of a campaign. */
function part(): string {
  const name = readdirSync('store/campaigns').find((each) => each.includes('-nightly'));
  return `store/campaigns/${name}`;
}
