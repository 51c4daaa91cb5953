import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Commands } from '../fuzz/commands.js';

let cwd: string;
let commands: Commands;
beforeAll(() => {
  cwd = mkdtempSync(join(tmpdir(), 'splitbrain-nested-'));
  commands = new Commands(cwd, 60_000);
});
afterAll(async () => {
  await commands.close();
  rmSync(cwd, { recursive: true, force: true });
});

const shapes = {
  lists: (levels: number) => '['.repeat(levels) + '7' + ']'.repeat(levels),
  maps: (levels: number) => '{"a":'.repeat(levels) + '7' + '}'.repeat(levels),
};

/** A write on lines 2 and 3, and a read that sees it on lines 4 and 5. */
const events = (value: string) =>
  [
    [0, 'invoke', 'write', value],
    [0, 'ok', 'write', value],
    [1, 'invoke', 'read', 'null'],
    [1, 'ok', 'read', value],
  ] as const;

const writers: Readonly<Record<string, (value: string) => string>> = {
  jsonl: (value) =>
    '{"process":3,"type":"invoke","f":"read","value":null,"time":0}\n' +
    events(value)
      .map(([p, type, f, v]) => `{"process":${p},"type":"${type}","f":"${f}","value":${v},"time":1}\n`)
      .join(''),
  json: (value) =>
    `[\n${events(value)
      .map(([p, type, f, v]) => `{"process":${p},"type":"${type}","f":"${f}","value":${v}}`)
      .join(',\n')}]`,
  edn: (value) =>
    `; a history\n${events(value)
      .map(([p, type, f, v]) => `{:process ${p} :type :${type} :f :${f} :value ${v.replaceAll(':', ' ')}}\n`)
      .join('')}`,
  csv: (value) =>
    `process,type,f,value\n${events(value)
      .map(([p, type, f, v]) => `${p},${type},${f},"${v.replaceAll('"', '""')}"\n`)
      .join('')}`,
};

const invocations = [
  ['check', 'FILE'],
  ['check', 'FILE', '--model', 'register'],
  ['report', 'FILE', '--out', 'page.html'],
  ['report', 'FILE', '--export', 'jepsen-edn', '--out', 'exported.edn'],
];

describe.each(Object.keys(writers))('in %s', (format) => {
  describe.each(Object.keys(shapes) as (keyof typeof shapes)[])('nested %s', (shape) => {
    const write = (levels: number): string => {
      const file = `${shape}-${levels}.${format}`;
      writeFileSync(join(cwd, file), writers[format]?.(shapes[shape](levels)) ?? '');
      return file;
    };

    test.each(invocations)('are checked up to 200 levels: %s %s %s', async (...words) => {
      const file = write(200);
      const { code, printed } = await commands.run(words.map((word) => word.replace('FILE', file)));
      expect(code, printed).toBe(0);
    });

    test.each(invocations)('are rejected beyond that, with the line number: %s %s %s', async (...words) => {
      for (const levels of [201, 499, 600, 5_000, 200_000]) {
        const file = write(levels);
        const { code, printed } = await commands.run(words.map((word) => word.replace('FILE', file)));
        expect(code, printed).toBe(254);
        expect(printed).toMatch(
          /[Ll]ine 2: (a value is nested more than 200 levels deep|data is nested more than 500)/,
        );
      }
    });
  });
});

test('a value nested 200 levels deep survives export and import', async () => {
  writeFileSync(join(cwd, 'deepest.csv'), writers['csv']?.(shapes.lists(200)) ?? '');
  for (const [to, file] of [
    ['jepsen-edn', 'again.edn'],
    ['jsonl', 'again.jsonl'],
  ] as const) {
    expect((await commands.run(['report', 'deepest.csv', '--export', to, '--out', file])).code).toBe(0);
    expect((await commands.run(['check', file])).code).toBe(0);
  }
});
