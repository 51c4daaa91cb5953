import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runInProcess } from './run-in-process.js';

const folder = mkdtempSync(join(tmpdir(), 'as-written-'));
afterAll(() => rmSync(folder, { recursive: true }));

const file = join(folder, 'history.edn');
const event = (process: number, type: string, f: string, value: string): string =>
  `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}\n`;
const map = '{:n1 1/2, "n1" #{1 2}}';
writeFileSync(
  file,
  [
    event(0, 'invoke', 'write', '[:x :a]') + event(0, 'ok', 'write', '[:x :a]'),
    event(0, 'invoke', 'write', `[:x ${map}]`) + event(0, 'ok', 'write', `[:x ${map}]`),
    event(1, 'invoke', 'read', '[:x nil]') + event(1, 'ok', 'read', '[:x :a]'),
  ].join(''),
);

const words = 'returned :x=:a, but client 0\'s write :x={:n1 1/2, "n1" #{1, 2}}';

test('a verdict shows keys and values in the file’s notation, even after an export', async () => {
  const found = await runInProcess(['check', file]);
  expect(found.out.replaceAll(/\s+/g, ' ')).toContain(words);
  for (const to of ['jepsen-edn', 'jsonl']) {
    const exported = join(folder, `exported.${to === 'jsonl' ? 'jsonl' : 'edn'}`);
    await runInProcess(['report', file, '--export', to, '--out', exported]);
    expect(readFileSync(exported, 'utf8')).toContain(':x');
    const again = await runInProcess(['check', exported]);
    expect(again.out.replaceAll(exported, file)).toBe(found.out);
    expect(again.code).toBe(1);
  }
});

test('an initial value is parsed in the file’s notation', async () => {
  const linearizable = join(folder, 'initial.edn');
  writeFileSync(linearizable, event(0, 'invoke', 'read', 'nil') + event(0, 'ok', 'read', ':a'));
  const args = ['check', linearizable, '--model', 'register'];
  expect((await runInProcess(args)).out).toContain('--initial :a');
  expect((await runInProcess([...args, '--initial', ':a'])).out).toContain('PASS');
});
