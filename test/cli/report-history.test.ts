import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { splitbrain as run } from './splitbrain.js';

let cwd: string;

beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'splitbrain-report-'));
});

afterEach(() => {
  rmSync(cwd, { recursive: true, force: true });
});

const splitbrain = (...args: readonly string[]) => run(args, { cwd });
const page = (name: string): string => readFileSync(join(cwd, name), 'utf8');

const register = `
{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write :value 1}
{:process :nemesis :type :info :f :kill :value :one} {:process :nemesis :type :info :f :kill :value {"n1" :killed}}
{:process 0 :type :invoke :f :write :value 2} {:process 0 :type :ok :f :write :value 2}
{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value 1}`;

describe('report of an imported history', { timeout: 60_000 }, () => {
  test('is a single page in the current directory, with the same verdict as check', async () => {
    writeFileSync(join(cwd, 'night.edn.gz'), gzipSync(register));
    writeFileSync(join(cwd, 'notes.txt'), 'Seen <b>twice</b>\nin May.\n\nAsk Ada.');
    const { code, out, err } = await splitbrain(
      'report',
      'night.edn.gz',
      '--title',
      'A & B',
      '--notes',
      'notes.txt',
    );
    expect({ code, out, err }).toEqual({ code: 0, out: 'night.report.html\n', err: '' });
    const text = page('night.report.html');
    expect(text).toContain('A &amp; B');
    expect(text).toContain('<p>Seen &lt;b&gt;twice&lt;/b&gt; in May.</p><p>Ask Ada.</p>');
    expect(text).toContain('guarantees are violated');
    expect(text).toContain('kill n1');
    expect(text).not.toMatch(/Cluster<|Simulated network|Workload |undefined/);
  });

  test('accepts notes, an output path and the options of check', async () => {
    writeFileSync(join(cwd, 'a.csv'), 'client,f,value,start,end\n0,write,1,0,1\n0,read,1,2,3\n');
    const { code, out } = await splitbrain(
      ...['report', 'a.csv', '--columns', 'process=client', '--require', 'read-your-writes'],
      ...['--notes', 'In words.', '--out', 'pages/b.html'],
    );
    expect({ code, out }).toEqual({ code: 0, out: 'pages/b.html\n' });
    expect(page('pages/b.html')).toContain('<p>In words.</p>');
    expect(page('pages/b.html')).toContain('All checked guarantees hold');
  });

  test('of an empty file has no empty sections', async () => {
    writeFileSync(join(cwd, 'empty.jsonl'), '');
    expect(await splitbrain('report', 'empty.jsonl')).toMatchObject({ code: 0, out: 'empty.report.html\n' });
    const text = page('empty.report.html');
    expect(text).toContain('Nothing could be checked');
    expect(text).not.toMatch(/id="(timeline|claims|observed)"|<h3>Faults/);
  });

  test('writes nothing for a file that is not a history', async () => {
    writeFileSync(join(cwd, 'poem'), 'roses are red');
    expect((await splitbrain('report', 'poem')).code).toBe(254);
    expect((await splitbrain('report', 'nowhere')).code).toBe(254);
    expect(readdirSync(cwd)).toEqual(['poem']);
  });
});
