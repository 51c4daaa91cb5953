import { readFileSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { verdictSchema } from '../../src/check/pipeline/verdict-schema.js';
import { readTrace } from '../reports/trace-format.js';
import { runInProcess, useEmptyDirectory } from './run-in-process.js';
import { splitbrain as runCompiled } from './splitbrain.js';

useEmptyDirectory();

const splitbrain = (...args: readonly string[]) => runInProcess(args);

function check(content: string | Buffer, ...args: readonly string[]) {
  writeFileSync('history', content);
  return splitbrain('check', 'history', ...args);
}

const log = (...lines: readonly string[]) =>
  lines.map((line) => `INFO  jepsen.util - ${line.replaceAll(' ', '\t').replaceAll('_', ' ')}\n`).join('');
const etcd = log('0 :invoke :write 1', '0 :ok :write 1', '1 :invoke :cas [3_2]', '1 :fail :cas [3_2]');

describe('check --model', () => {
  test('accepts a linearizable history', async () => {
    const { code, out, err } = await check(etcd, '--model', 'register');
    expect(code, err).toBe(0);
    expect(out).toContain('PASS   All checked guarantees hold');
    expect(out).toContain('history as register · no timestamps, so each event counts as 1 ns');
    expect((await check(etcd, '--model', 'register', '--verbose')).out).toMatch(
      /Linearizability +decided by [\w-]+ 1\n/,
    );
  });

  test('rejects a non-linearizable history and names the conflicting operations', async () => {
    const { code, out } = await check(etcd.replaceAll('3 2', '1 2'), '--model', 'cas-register');
    expect(code).toBe(1);
    expect(out).toContain('FAIL   A guarantee is violated.');
    expect(out).toContain('✗ Non-linearizable operations on the register');
    expect(out.replaceAll(/\s+/g, ' ')).toContain(
      'After write 1, the state is 1, in which cas [1, 2] → false cannot occur.',
    );
    // A failed operation has no result, and this history has no others.
    expect(
      (await check(etcd.replaceAll('3 2', '1 2'), '--model', 'register', '--failed-cas', 'did-not-happen'))
        .code,
    ).toBe(2);
  });

  test('checks each key separately and summarizes many keys', async () => {
    const edn = (key: number, read: number) => `
{:process 0 :type :invoke :f :write :value [${key} 1]} {:process 0 :type :ok :f :write :value [${key} 1]}
{:process 1 :type :invoke :f :read :value [${key} nil]} {:process 1 :type :ok :f :read :value [${key} ${read}]}`;
    const text = Array.from({ length: 20 }, (_, key) => edn(key, key === 13 ? 2 : 1)).join('');
    const { code, out } = await check(gzipSync(text), '--format', 'edn', '--model', 'register');
    expect(code).toBe(254);
    writeFileSync('many.edn.gz', gzipSync(text));
    const many = await splitbrain('check', 'many.edn.gz', '--model', 'register', '--verbose');
    expect(many.code, out).toBe(1);
    expect(many.out).toMatch(/decided by sequential 19, zones 1\n/);
    expect(many.out).toContain('✗ Non-linearizable operations on 13');
  });

  test('reports a timeout', async () => {
    const events: string[] = [];
    // Each counter read is consistent with many orders, so every algorithm is slow.
    for (let process = 0; process < 40; process++)
      events.push(`${process} :invoke :add ${2 ** (process % 30)}`);
    for (let process = 40; process < 44; process++) events.push(`${process} :invoke :read nil`);
    for (let process = 40; process < 44; process++)
      events.push(`${process} :ok :read ${1_000_003 + process}`);
    writeFileSync('history', log(...events));
    // A long search continues on threads, which need the compiled code.
    const args = ['check', 'history', '--model', 'counter', '--timeout', '300ms'];
    const { code, out, err } = await runCompiled(args, { cwd: process.cwd() });
    expect(code, err).toBe(2);
    expect(out).toContain('UNKNOWN');
    expect(out).toContain('--timeout, --max-memory');
  });

  test('accepts an initial value', async () => {
    const text = log('0 :invoke :read nil', '0 :ok :read 7');
    expect((await check(text, '--model', 'register', '--initial', '7')).code).toBe(0);
    expect((await check(text, '--model', 'register')).code).toBe(1);
    expect(await check(text, '--model', 'stack', '--initial', '7')).toMatchObject({
      code: 254,
      err: expect.stringContaining('The model stack always starts empty') as string,
    });
  });

  test('suggests an initial value that would make the history linearizable', async () => {
    const text = log('0 :invoke :read nil', '0 :ok :read 7');
    expect((await check(text, '--model', 'register')).out).toContain(
      'The history is linearizable if the initial value was 7. If so, use --initial 7.',
    );
    const never = log('0 :invoke :read nil', '0 :ok :read 7', '0 :invoke :read nil', '0 :ok :read 8');
    expect((await check(never, '--model', 'register')).out).not.toContain('--initial');
    const pairs = log(
      ...['0 :invoke :write [0_1]', '0 :ok :write [0_1]', '0 :invoke :write [1_5]', '0 :ok :write [1_5]'],
      ...['0 :invoke :read nil', '0 :ok :read [0_1]'],
    );
    expect((await check(pairs, '--model', 'register')).out).toContain('Use --independent if they are');
    expect((await check(pairs, '--model', 'register', '--independent')).code).toBe(0);
  });

  test('treats nil as unknown, like Knossos, in EDN with an initial value', async () => {
    const read = (value: string) =>
      `{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value ${value}}`;
    const edn = read('0') + read('nil');
    const { code, out } = await check(edn, '--model', 'cas-register', '--initial', '0');
    expect(code).toBe(0);
    expect(out).toContain('Treated 1 read of null as unknown');
    expect(
      (await check(edn, '--model', 'cas-register', '--initial', '0', '--null-reads', 'value')).code,
    ).toBe(1);
    expect((await check(edn, '--model', 'cas-register')).out).not.toContain('of null as unknown');
  });

  test('JSON', async () => {
    const { out, code } = await check(etcd.replaceAll('3 2', '1 2'), '--model', 'register', '--json');
    expect(code).toBe(1);
    const verdict = verdictSchema.parse(JSON.parse(out));
    expect(verdict).toMatchObject({
      valid: false,
      operations: { ok: 2, fail: 0, info: 0 },
      results: [
        {
          guarantee: 'linearizability',
          anomalies: [
            {
              kind: 'non-linearizable',
              operations: [0, 2],
              facts: { longestOrder: [0], state: '1', cannotFollow: [2] },
            },
          ],
        },
      ],
    });
  });

  test('CSV with a mapping', async () => {
    const csv = 'op,arg,from,to\nenqueue,1,0,1\nenqueue,2,2,3\ndequeue,2,4,5\n';
    const mapping = ['--columns', 'f=op,value=arg', '--columns', 'start=from,end=to', '--time-unit', 'ms'];
    expect((await check(csv, '--model', 'queue', ...mapping)).code).toBe(1);
    expect((await check(csv, '--model', 'unordered-queue', ...mapping)).code).toBe(0);
    expect(
      (
        await check(
          'process,what,f,value\n0,call,read,\n0,back,read,\n',
          '--columns',
          'type=what',
          '--aliases',
          'invoke=call,ok=back|done',
          '--model',
          'register',
        )
      ).code,
    ).toBe(0);
  });

  test('reports the line and index of an invocation or result that the model does not support', async () => {
    const odd = (read: string, elements: string) =>
      `; a set\n\n{:index 20 :process 0 :type :invoke :f :${read} :value nil}\n{:index 31 :process 0 :type :ok :f :${read} :value ${elements}}\n{:index 40 :process 0 :type :invoke :f :add :value 1}`;
    expect((await check(odd('peek', '1'), '--model', 'set')).err).toMatch(
      /Line 3, index 20: the operation peek null/,
    );
    expect((await check(odd('read', '1'), '--model', 'set')).err).toMatch(
      /Line 4, index 31: the operation read null/,
    );
  });

  test.each([
    [['--model', 'regster'], /Unknown model "regster"\. Available models: register, cas-register/],
    [
      ['--model', 'queue'],
      /Line 1: the operation write 1 → 1 of process 0 does not fit: the model queue does not support "write"\. queue supports enqueue VALUE, dequeue\. Models that support "write": register/,
    ],
    [['--model', 'register', '--format', 'yaml'], /Allowed choices are jsonl, edn, json, csv, jepsen-log/],
    [
      ['--model', 'register', '--format', 'json'],
      /history, read as json: line 1: expected JSON, but found "INFO"/,
    ],
    [
      ['--model', 'register', '--columns', 'verb=f'],
      /Expected something like process=client,f=op, with names from process/,
    ],
    [['--model', 'register', '--timeout', 'soon'], /Expected a duration/],
  ])('bad arguments: %j', async (args, error) => {
    const { code, err } = await check(etcd, ...args);
    expect(code).toBe(254);
    expect(err).toMatch(error);
  });

  test('rejects a file that is not a history, and lists the supported formats', async () => {
    const { code, err } = await check('once upon a time');
    expect(code).toBe(254);
    expect(err).toMatch(/history: cannot detect the format of this file\.\nSupported formats[^]*jepsen-log/);
  });

  test('--help has examples', async () => {
    const { code, out } = await splitbrain('check', '--help');
    expect(code).toBe(0);
    expect(out).toContain('npx splitbrain check examples/histories/cas-register.edn --model cas-register');
    expect(out).toMatch(/fenced-mutex +acquire, release/);
  });
});

describe('check without a model', () => {
  test('checks an imported register history against the guarantees', async () => {
    const read = (value: string) =>
      '{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write :value 1}' +
      `{:process 0 :type :invoke :f :read :value nil} {:process 0 :type :ok :f :read :value ${value}}`;
    expect((await check(read('1'))).code).toBe(0);
    const { code, out } = await check(read('nil'), '--require', 'read-your-writes');
    expect(code).toBe(1);
    expect(out).toContain('Read-your-writes violation');
  });

  test('reports the detected data type and how to override it', async () => {
    const { code, out } = await check(etcd);
    expect(code).toBe(0);
    expect(out).toContain('Detected data type: cas-register (override with --as).');
    expect((await check(etcd, '--as', 'banks')).err).toContain('Allowed choices are register, cas-register');
  });

  test('suggests commands when the initial value is ambiguous', async () => {
    const { code, err } = await check(
      log('0 :invoke :read nil', '0 :ok :read 0', '0 :invoke :write 1', '0 :ok :write 1'),
    );
    expect(code).toBe(254);
    expect(err).toContain('npx splitbrain check history --initial 0 ');
  });

  test('reports the faults in the file and the operations that overlapped them', async () => {
    const nemesis = (f: string, value: string) => `{:process :nemesis :type :info :f ${f} :value ${value}}`;
    const write = (value: number) =>
      `{:process 0 :type :invoke :f :write :value ${value}} {:process 0 :type :ok :f :write :value ${value}}`;
    const { out } = await check(
      [
        write(1),
        nemesis(':start-partition', ':one') +
          nemesis(':start-partition', '[:isolated {"n1" #{"n2"}, "n2" #{"n1"}}]'),
        write(2),
        write(3),
        nemesis(':compact', ':all') + nemesis(':compact', '"::error::\\u001b[31m"'),
        nemesis(':stop-partition', 'nil') + nemesis(':stop-partition', ':network-healed'),
        write(4),
      ].join('\n'),
      '--verbose',
    );
    expect(out).toMatch(
      /partition +1 injected +during 2 operations +such as partition \(start-partition one\): n2 \| n1/,
    );
    expect(out).toContain('Not counted as faults: compact');
    expect(out).not.toContain('There was no fault');
  });
});

describe('export', () => {
  const ours =
    '{"index":0,"process":0,"type":"invoke","f":"write","key":"x","value":1,"time":0}\n' +
    '{"index":1,"process":0,"type":"ok","f":"write","key":"x","value":1,"time":5}\n';

  test('writes Jepsen EDN that can be imported again', async () => {
    writeFileSync('ours.jsonl', ours);
    const { code, out } = await splitbrain('report', 'ours.jsonl', '--export', 'jepsen-edn');
    expect(code).toBe(0);
    expect(out).toBe(
      '{:index 0, :time 0, :type :invoke, :process 0, :f :write, :value ["x" 1]}\n' +
        '{:index 1, :time 5, :type :ok, :process 0, :f :write, :value ["x" 1]}\n',
    );
    expect(
      await splitbrain('report', 'ours.jsonl', '--export', 'jepsen-edn', '--out', 'theirs.edn'),
    ).toMatchObject({
      code: 0,
      out: '',
    });
    expect(readFileSync('theirs.edn', 'utf8')).toBe(out);
    expect((await splitbrain('report', 'theirs.edn', '--export', 'jsonl', '--independent')).out).toBe(ours);
  });

  test('writes a trace for Perfetto', async () => {
    writeFileSync('ours.jsonl', ours);
    const { code, out } = await splitbrain('report', 'ours.jsonl', '--export', 'chrome-trace');
    expect(code).toBe(0);
    expect(readTrace(out)).toContainEqual(
      expect.objectContaining({ ph: 'X', name: 'write x=1', dur: 0.005 }),
    );
  });

  test('rejects a file that is not a history', async () => {
    writeFileSync('poem', 'roses are red');
    expect((await splitbrain('report', 'poem', '--export', 'jepsen-edn')).code).toBe(254);
    expect((await splitbrain('report', 'nowhere', '--export', 'jepsen-edn')).code).toBe(254);
  });
});
