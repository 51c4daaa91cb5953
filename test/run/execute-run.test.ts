import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { executeRun } from '../../src/run/execute-run.js';
import { RunFolder } from '../../src/run/run-folder.js';
import { defaultSettings } from '../../src/run/settings.js';

let path: string;
beforeEach(() => (path = mkdtempSync(join(tmpdir(), 'splitbrain-run-'))));
afterEach(() => rmSync(path, { recursive: true }));

const plan = drawPlan(
  { ...defaultSettings, seed: 'full', nodes: 3, faults: ['kill'], timeLimitMs: 1_000 },
  builtIn,
);

// A device that is always full, as a disk may become at any moment of a run.
test.runIf(existsSync('/dev/full')).each(['history.jsonl', 'ground-truth.jsonl', 'logs/n1.log'])(
  'a run ends when the disk is full, and no replica is blamed: %s',
  async (file) => {
    mkdirSync(join(path, 'logs'));
    symlinkSync('/dev/full', join(path, file));
    await expect(
      executeRun({ catalog: builtIn, plan, cluster: 'simulation', folder: new RunFolder(path) }),
    ).rejects.toMatchObject({ code: 'ENOSPC' });
  },
);
