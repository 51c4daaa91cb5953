import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { bin, splitbrain } from './splitbrain.js';
import { losingCampaign } from './losing-campaign.js';

let cwd: string;

beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'splitbrain-bisect-'));
});

afterEach(() => {
  rmSync(cwd, { recursive: true, force: true });
});

function git(...args: readonly string[]): string {
  const identity = ['-c', 'user.name=t', '-c', 'user.email=t@t.example', '-c', 'init.defaultBranch=main'];
  const { status, stdout, stderr } = spawnSync('git', [...identity, ...args], { cwd, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  return stdout;
}

test('git bisect finds the commit that introduced a bug, skipping an untestable one', async () => {
  await splitbrain(losingCampaign, { cwd });
  const [campaign = ''] = readdirSync(join(cwd, 'store/campaigns'));
  const failures = join(cwd, 'store/campaigns', campaign, 'failures');
  const name = readdirSync(failures).find((entry) => entry.endsWith('lost-element')) ?? '';
  await splitbrain(['corpus', 'add', join(failures, name), '--name', 'lost', '--seeds', '10'], { cwd });
  const plan = readFileSync(join(cwd, 'corpus', 'lost.json'), 'utf8');
  expect(plan).toContain('"amnesia"');

  // Commits differ in whether the bug is planted.
  git('init', '-q');
  mkdirSync(join(cwd, 'regression'));
  const commits = ['', 'broken', '', '"amnesia"', '"amnesia"'].map((bugs, number) => {
    const text = bugs === 'broken' ? '{}' : plan.replaceAll('"amnesia"', bugs);
    writeFileSync(join(cwd, 'regression', 'lost.json'), text);
    writeFileSync(join(cwd, 'number'), String(number));
    git('add', 'regression', 'number');
    git('commit', '-q', '-m', `number ${number}`);
    return git('rev-parse', 'HEAD').trim();
  });
  git('bisect', 'start', commits[4] as string, commits[0] as string);
  const output = git('bisect', 'run', process.execPath, bin, 'replay', '--bisect', 'regression/lost.json');
  expect(output).toContain(`${commits[3]} is the first bad commit`);
});
