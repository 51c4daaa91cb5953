import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Experiment } from '../../src/api/experiment.js';
import { builtIn } from '../../src/cli/builtins.js';
import { runExperiments } from '../../src/cli/run-experiments.js';
import { experimentNamed } from '../experiments/experiment-named.js';

let store: string;
let printed: string;

beforeEach(() => {
  store = mkdtempSync(join(tmpdir(), 'splitbrain-experiments-'));
  printed = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    printed += String(text);
    return true;
  });
});

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
  rmSync(store, { recursive: true, force: true });
});

/** The printed text without its line breaks. */
const flat = (): string => printed.replace(/\s+/g, ' ');

const run = (experiments: readonly Experiment[], json = false, seeds = 0) =>
  runExperiments(experiments, {
    catalog: builtIn,
    cluster: 'simulation',
    attempts: 1,
    seeds,
    seed: 'test',
    store,
    json,
    named: new Set(),
  });

/** An experiment whose script has no reads, so that nothing can go wrong. */
function withoutReads(id: string): Experiment {
  const experiment = experimentNamed(id);
  const { script } = experiment;
  if (!script) throw new Error(`${id} has no script.`);
  const clients = script.clients.map((operations) => operations.filter(({ f }) => f === 'write'));
  return { ...experiment, script: { ...script, clients } };
}

describe('an experiment whose guarantee was never exercised', () => {
  test.each(['LA4a', 'LA5-central', 'LA7-tracked'])('%s fails with an explanation', async (id) => {
    await run([withoutReads(id)]);
    expect(process.exitCode).toBe(1);
    expect(flat()).toMatch(/✗ No evidence, because no operation could have violated it: .*read your writes/);
    expect(flat()).not.toMatch(/✓ Satisfied: [^✗]*read your writes/);
  });

  test('is reported as failed among others, in JSON and in the saved table', async () => {
    await run([experimentNamed('SL2-any'), withoutReads('LA4a')], true);
    expect(process.exitCode).toBe(1);
    const [fine, thin] = printed
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { asExpected: boolean; witness: { unexercised: string[] } });
    expect(fine).toMatchObject({ asExpected: true, witness: { unexercised: [] } });
    expect(thin?.asExpected).toBe(false);
    expect(thin?.witness.unexercised).toEqual(
      expect.arrayContaining(['read your writes', 'monotonic reads']),
    );
  });

  test('fails if the full number of random plans never exercised it', async () => {
    const sound = experimentNamed('SL9d');
    const blind: Experiment = { ...sound, workload: 'register', campaign: { seeds: 2 } };
    await run([blind], false, 2);
    expect(process.exitCode).toBe(1);
    expect(flat()).toContain('none of 2 random plans could have violated consistent prefix');
  });
});

describe('the final values of an experiment', () => {
  test('divergent replicas are shown with the key, each value and its writer', async () => {
    await run([experimentNamed('SL9a')]);
    const text = flat();
    expect(text).toContain('Final state: n1 and n3 have x=2, but n2 has x=3.');
    expect(text).toMatch(/Client 0 at n1: write x=2 \(ok, .*Client 1 at n2: write x=3 \(ok/);
  });

  test('appear in the JSON and in the report', async () => {
    await run([experimentNamed('RL1')], true);
    const { witness } = JSON.parse(printed) as {
      witness: {
        report: string;
        finalState: { keys: { key: string; finalValues: { nodes: string[] }[] }[] };
      };
    };
    const [number] = witness.finalState.keys;
    expect(number?.key).toBe('number');
    expect(number?.finalValues.flatMap(({ nodes }) => nodes).sort()).toEqual(['n1', 'n2', 'n3']);
    const page = readFileSync(join(store, witness.report), 'utf8');
    expect(page).toMatch(/Final state: n1 has number=/);
  });
});
