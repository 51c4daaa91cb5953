import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { RunFolder } from '../../src/run/run-folder.js';

const store = mkdtempSync(join(tmpdir(), 'splitbrain-run-folder-'));
afterEach(() => rmSync(store, { recursive: true }));

it('the link to the latest run is resolved, because it later points to another run', () => {
  const run = join(store, 'leaderless', 'register', 'run');
  mkdirSync(run, { recursive: true });
  symlinkSync('leaderless/register/run', join(store, 'latest'));
  expect(RunFolder.open(join(store, 'latest')).path).toBe(run);
  expect(RunFolder.open(join(run)).path).toBe(run);
});
