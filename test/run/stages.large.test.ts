import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { verdictSection } from '../../reports/html/run/verdict.js';
import type { Verdict } from '../../src/api/verdict.js';
import { builtIn } from '../../src/cli/builtins.js';
import { readHistory } from '../../src/history/formats/jsonl.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { RunFolder } from '../../src/run/run-folder.js';
import { defaultSettings } from '../../src/run/settings.js';
import { reportStage, runRecordOf, saveRun } from '../../src/run/stages.js';

describe('a report', () => {
  const faults = ['partition', 'kill'];
  const plan = drawPlan(
    {
      ...defaultSettings,
      faults,
      bugs: ['ack-before-quorum'],
      seed: '3',
      timeLimitMs: 2_000,
    },
    builtIn,
  );
  let run: RunFolder;

  beforeAll(async () => {
    run = new RunFolder(mkdtempSync(join(tmpdir(), 'splitbrain-stages-')));
    await saveRun(run, plan, 'npx splitbrain replay store/latest', undefined, builtIn);
  });

  afterAll(() => rmSync(run.path, { recursive: true }));

  /** Writes the report again, and returns whether it has messages. */
  async function hasMessages(signal?: AbortSignal): Promise<boolean> {
    const history = await readHistory(run.historyFile);
    const verdict = run.readVerdict() as Verdict;
    await reportStage(
      run,
      runRecordOf(run, run.readPlan(builtIn), history, verdict, run.readEnvironment(), builtIn),
      signal,
      builtIn,
    );
    return /class="message (request|reply|message)/.test(readFileSync(run.reportFile, 'utf8'));
  }

  test('has the messages around its anomalies', async () => {
    expect(await hasMessages()).toBe(true);
  });

  test('names in its header the options that differ from the defaults', async () => {
    const history = await readHistory(run.historyFile);
    const verdict = run.readVerdict() as Verdict;
    const contextWith = (options: typeof plan.options): string | undefined => {
      const changed = { ...plan, options: { ...plan.options, ...options } };
      const { text } = verdictSection(runRecordOf(run, changed, history, verdict, undefined, builtIn));
      return /class="context">([^<]*)/.exec(text)?.[1];
    };
    expect(contextWith({})).toContain('leaderless · register · 5 nodes');
    expect(contextWith({ w: 1, quorums: 'local' })).toContain('register · w=1, quorums=local · 5 nodes');
  });

  test.each([
    ['the plan has another seed', 'plan.json', '"seed": "3"', '"seed": "4"'],
    ['the plan has an option that is gone', 'plan.json', '"options": {', '"options": { "gone": 1,'],
    [
      'its hashes are of another shape',
      'environment.json',
      '"checkpoints": [',
      '"checkpoints": {}, "old": [',
    ],
    ['it has no hashes, as on a real cluster', 'environment.json', '"checkpoints"', '"nothing"'],
  ])('is written without them if %s', async (_, file, old, changed) => {
    const path = join(run.path, file);
    const before = readFileSync(path, 'utf8');
    expect(before).toContain(old);
    writeFileSync(path, before.replace(old, changed));
    try {
      expect(await hasMessages()).toBe(false);
    } finally {
      writeFileSync(path, before);
    }
  });

  test('is written without them if tracing is canceled', async () => {
    expect(await hasMessages(AbortSignal.abort())).toBe(false);
  });
});
