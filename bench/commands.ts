import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { packageFolder } from '../src/run/version.js';
import type { Group, Measurement } from './group.js';
import { longShape, writeLongHistory } from './histories/long-file.js';
import { median, ms, range } from './measure.js';

/** A command, and the processor time in milliseconds that it should take at most. */
interface Case {
  readonly name: string;
  readonly words: readonly string[];
  readonly goalMs: number;
  /** Makes the files that the command needs, in a folder. */
  readonly prepare?: (folder: string) => void;
}

const cases: readonly Case[] = [
  { name: 'command test --seed 1', words: ['test', '--seed', '1'], goalMs: 700 },
  {
    name: 'command check, 1,000,000 reads and writes',
    words: ['check', 'long.jsonl'],
    goalMs: 4_000,
    prepare: (folder) =>
      writeLongHistory(join(folder, 'long.jsonl'), { ...longShape, reads: 0.5, writes: 0.5 }),
  },
  {
    name: 'command check, with compare-and-set',
    words: ['check', 'long.jsonl'],
    goalMs: 4_000,
    prepare: (folder) => writeLongHistory(join(folder, 'long.jsonl')),
  },
];
const RUNS = 5;

/** A module that ends the output of its process with the microseconds of processor time that it took. */
const TELL = `data:text/javascript,process.on('exit',()=>{const{user,system}=process.cpuUsage();console.error('',user+system)})`;

/** Returns the processor time of several runs of Node, in milliseconds, with that of all its threads. */
async function processorTimes(words: readonly string[], cwd: string): Promise<number[]> {
  const times: number[] = [];
  while (times.length < RUNS) {
    const { stderr } = await promisify(execFile)(process.execPath, ['--import', TELL, ...words], { cwd });
    times.push(Number(stderr.split(' ').at(-1)) / 1000);
  }
  return times;
}

/** Measures the processor time of whole commands, as a user types them. */
export const commandsGroup: Group = {
  names: cases.map(({ name }) => name),
  async measure(isWanted): Promise<Measurement> {
    const cwd = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
    try {
      const nodeMs = median(await processorTimes(['-e', ''], cwd));
      const table = [['processor time', 'median', 'range', 'of it Node alone', 'goal', 'met']];
      for (const { name, words, goalMs, prepare } of cases.filter((one) => isWanted(one.name))) {
        rmSync(join(cwd, 'long.jsonl'), { force: true });
        prepare?.(cwd);
        const times = await processorTimes([join(packageFolder, 'bin', 'splitbrain.js'), ...words], cwd);
        const middle = median(times);
        table.push([name, ms(middle), range(times), ms(nodeMs), ms(goalMs), middle <= goalMs ? 'yes' : 'no']);
      }
      return { table, failures: [] };
    } finally {
      rmSync(cwd, { recursive: true });
    }
  },
};
