import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { checkOperations, register, type RegisterInput, type TimedOperation } from 'porcupine-ts';
import { objectHistory } from '../src/check/object/object-history.js';
import { importHistory } from '../src/history/formats/import.js';
import type { Group, Measurement } from './group.js';
import { registerHistory, type RegisterOperation, withoutKeys } from './histories/register-history.js';
import { median, ms, timed } from './measure.js';
import { cases } from './porcupine-cases.js';

type Value = number | null;
type Operation = TimedOperation<RegisterInput<Value>, Value | boolean>;

interface PorcupineResult {
  readonly verdict: 'Ok' | 'Illegal' | 'Unknown';
  readonly ms: number;
}

interface Checked {
  readonly verdict: boolean | 'unknown';
  readonly ms: number;
}

const NAME = 'against-porcupine';
/** The directory of the Go program. This file runs from `dist/bench`. */
const folder = join(import.meta.dirname, '..', '..', 'bench', NAME);
const PORCUPINE = 'github.com/anishathalye/porcupine';
/** Number of histories generated per shape. */
const HISTORIES = 30;
/** How long to repeat short checks, in milliseconds. */
const REPEAT_MS = 250;

const verdicts = { Ok: true, Illegal: false, Unknown: 'unknown' } as const;

/**
 * Compares `porcupine-ts` with Porcupine on the same register histories. Requires Go. Each runs in a single process,
 * after warming up.
 */
export const againstPorcupineGroup: Group = {
  names: [NAME],
  optIn: true,
  isMarkdown: true,
  async measure(): Promise<Measurement> {
    const columns = ['histories', 'count', 'porcupine-ts', 'Porcupine', 'max slowdown'];
    const [table, failures]: [string[][], string[]] = [[columns], []];
    const kinds = {
      'etcd logs from Porcupine’s test data': await etcdHistories(),
      '70 to 90 operations on 5 values': fewValues(70, 90, 5, 5).map(withoutKeys),
      '300 to 500 operations on 5 values': fewValues(300, 500, 5, 10).map(withoutKeys),
      '500 operations on 5 values, one stale read': cases
        .filter(({ name }) => /^jep-c1.-n500 stale$/.test(name))
        .map(({ make }) => make() as Operation[]),
      '1,000 reads and writes by 10 clients, unique values': [
        registerHistory({ seed: NAME, operations: 1_000, clients: 10, reads: 0.5, writes: 0.5 }),
      ].map(withoutKeys),
    };
    for (const [name, histories] of Object.entries(kinds)) {
      const theirs = checkWithPorcupine(histories);
      await check(histories[0] as Operation[]);
      const ours: Checked[] = [];
      for (const history of histories) ours.push(await check(history));
      for (const [index, { verdict }] of ours.entries()) {
        const expected = verdicts[(theirs[index] as PorcupineResult).verdict];
        if (expected !== 'unknown' && expected !== verdict)
          failures.push(`${name}, ${index}: porcupine-ts found ${verdict}, Porcupine ${expected}.`);
      }
      const behind = Math.max(...ours.map((our, index) => our.ms - (theirs[index] as PorcupineResult).ms));
      table.push([
        name,
        String(histories.length),
        summary(ours),
        summary(theirs),
        behind > 0 ? ms(behind) : '–',
      ]);
    }
    return { table, failures };
  },
};

/** Returns Jepsen-style histories: few distinct values, and some indeterminate operations. */
function fewValues(
  minOperations: number,
  maxOperations: number,
  minClients: number,
  maxClients: number,
): RegisterOperation[][] {
  return Array.from({ length: HISTORIES }, (_, index) => {
    const share = index / (HISTORIES - 1);
    const operations = Math.round(minOperations + share * (maxOperations - minOperations));
    const clients = minClients + (index % (maxClients - minClients + 1));
    const unknown = Math.round((operations * (index % 3) * 0.1) / 2);
    const shape = { reads: 0.4, writes: 0.3, values: 5, operations, clients, unknown };
    return registerHistory({ seed: `${NAME} ${index}`, ...shape });
  });
}

/** Returns the etcd histories from Porcupine's test data. */
async function etcdHistories(): Promise<Operation[][]> {
  // The module has no directory until it is downloaded.
  go(['mod', 'download']);
  const source = go(['list', '-m', '-f', '{{.Dir}}', PORCUPINE]).trim();
  const logs = join(source, 'test_data', 'jepsen');
  const files = readdirSync(logs).filter((file) => file.endsWith('.log'));
  return Promise.all(
    files.map(async (file) => {
      const { history } = await importHistory(join(logs, file));
      return objectHistory(history, 'cas-register').operations as Operation[];
    }),
  );
}

async function check(history: readonly Operation[]): Promise<Checked> {
  let verdict: boolean | 'unknown' = 'unknown';
  const runsMs: number[] = [];
  for (const began = performance.now(); runsMs.length < 3 || performance.now() - began < REPEAT_MS;) {
    runsMs.push(await timed(() => ({ verdict } = checkOperations(register<Value>(null), history))));
  }
  // Discard the first half as warm-up.
  return { verdict, ms: median(runsMs.slice(runsMs.length >> 1)) };
}

function checkWithPorcupine(histories: readonly (readonly Operation[])[]): PorcupineResult[] {
  const lines = histories.map((history) => JSON.stringify(history.filter(isRelevant).map(forGo)));
  const output = go(['run', '.'], lines.join('\n'));
  return output
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as PorcupineResult);
}

const isRelevant = ({ input, outcome }: Operation): boolean =>
  outcome === 'ok' || (outcome === 'info' && input.f !== 'read');

/** Converts an operation to the format that the Go program reads. */
function forGo({ input, output, outcome, call, return: end }: Operation): object {
  const number = (value: unknown): number => (typeof value === 'number' ? value : -1);
  return {
    f: input.f,
    expected: input.f === 'cas' ? number(input.expected) : -1,
    value: number(input.f === 'read' ? output : input.value),
    call,
    return: end ?? 0,
    unknown: outcome === 'info',
    failed: outcome === 'ok' && output === false,
  };
}

function go(args: readonly string[], input = ''): string {
  return execFileSync('go', args, { cwd: folder, input, encoding: 'utf8', maxBuffer: 2 ** 30 });
}

/** Formats the median and maximum time. */
function summary(results: readonly { readonly ms: number }[]): string {
  const times = results.map((result) => result.ms);
  return times.length === 1 ? ms(times[0] as number) : `${ms(median(times))}, max ${ms(Math.max(...times))}`;
}
