import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { packageFolder } from '../src/run/version.js';
import type { Group, Measurement } from './group.js';
import { longShape, writeLongHistory } from './histories/long-file.js';
import { median, ms, range } from './measure.js';

/** A command and its CPU time goal in milliseconds. */
interface Case {
  readonly name: string;
  readonly args: readonly string[];
  readonly goalMs: number;
  /** Creates the command's input files in a directory. */
  readonly prepare?: (folder: string) => void;
}

const cases: readonly Case[] = [
  { name: 'command test --seed 1', args: ['test', '--seed', '1'], goalMs: 700 },
  {
    name: 'command check, 1,000,000 reads and writes',
    args: ['check', 'long.jsonl'],
    goalMs: 4_000,
    prepare: (folder) =>
      writeLongHistory(join(folder, 'long.jsonl'), { ...longShape, reads: 0.5, writes: 0.5 }),
  },
  {
    name: 'command check, with compare-and-set',
    args: ['check', 'long.jsonl'],
    goalMs: 4_000,
    prepare: (folder) => writeLongHistory(join(folder, 'long.jsonl')),
  },
];
const RUNS = 5;

/** A module that prints the CPU time of its process on exit, in microseconds. */
const PRINT_CPU_TIME = `data:text/javascript,process.on('exit',()=>{const{user,system}=process.cpuUsage();console.error('',user+system)})`;

/** Runs Node several times and returns the CPU time of each run in milliseconds, including all threads. */
async function cpuTimes(args: readonly string[], cwd: string): Promise<number[]> {
  const times: number[] = [];
  while (times.length < RUNS) {
    const { stderr } = await promisify(execFile)(process.execPath, ['--import', PRINT_CPU_TIME, ...args], {
      cwd,
    });
    times.push(Number(stderr.split(' ').at(-1)) / 1000);
  }
  return times;
}

/** Measures the end-to-end CPU time of CLI commands. */
export const commandsGroup: Group = {
  names: cases.map(({ name }) => name),
  async measure(isWanted): Promise<Measurement> {
    const cwd = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
    try {
      const nodeMs = median(await cpuTimes(['-e', ''], cwd));
      const table = [['CPU time', 'median', 'range', 'Node startup', 'goal', 'met']];
      for (const { name, args, goalMs, prepare } of cases.filter((benchmark) => isWanted(benchmark.name))) {
        rmSync(join(cwd, 'long.jsonl'), { force: true });
        prepare?.(cwd);
        const times = await cpuTimes([join(packageFolder, 'bin', 'splitbrain.js'), ...args], cwd);
        const medianMs = median(times);
        table.push([
          name,
          ms(medianMs),
          range(times),
          ms(nodeMs),
          ms(goalMs),
          medianMs <= goalMs ? 'yes' : 'no',
        ]);
      }
      return { table, failures: [] };
    } finally {
      rmSync(cwd, { recursive: true });
    }
  },
};
