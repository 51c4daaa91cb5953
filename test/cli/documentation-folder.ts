import { cpSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root, textOf } from './documented-commands.js';
import { runInProcess } from './run-in-process.js';

/** The matrix in docs/torture.md, which `torture` must accept. */
const matrix = /```js\n(\/\/ nightly\.config\.js\n[^]*?)```/;

/** A run that violates a claim, for the commands that need a failure. */
const failure = 'failure';

/**
 * Changes to a temporary directory with the files that the documentation refers to: the sample histories (at their
 * paths in a clone and in a project), a matrix, and a failed run at `store/latest`.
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

/** Restores the working directory and removes the temporary one. */
export function leaveDocumentationFolder(): void {
  const folder = process.cwd();
  process.chdir(root);
  rmSync(folder, { recursive: true, force: true });
}

/** Replaces the placeholders in a documented command with real paths. */
export function withRealNames(words: readonly string[]): string[] {
  const [command = ''] = words;
  return words.map((word) => {
    if (word.includes('…') || (command === 'corpus' && word === 'store/latest')) return failure;
    // Any campaign with the same matrix can serve as an earlier nightly run, and any shard as its shards.
    if (word === 'past-runs/') return 'store/campaigns';
    if (/^shards?[-/]/.test(word)) return part();
    return word.replace(/^\/tmp\//, 'corpus/');
  });
}

/** Returns the directory of a campaign's shard. */
function part(): string {
  const name = readdirSync('store/campaigns').find((each) => each.includes('-nightly'));
  return `store/campaigns/${name}`;
}
