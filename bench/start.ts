import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageFolder } from '../src/run/version.js';
import type { Group, Measurement } from './group.js';
import { median, ms, range } from './measure.js';

/** Commands, with the time in milliseconds after which each should have said something. */
const commands = [
  { name: 'start --version', words: ['--version'], goalMs: 200 },
  { name: 'start --help', words: ['--help'], goalMs: 200 },
  { name: 'start test', words: ['test', '--time-limit', '100ms', '--faults', 'none'], goalMs: 200 },
];
const STARTS = 11;

/** Measures how long commands take until their first words. Those of `test` say that the run begins. */
export const startGroup: Group = {
  names: commands.map(({ name }) => name),
  async measure(isWanted): Promise<Measurement> {
    const cwd = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
    try {
      const node = await firstWords(['-e', 'console.log()'], cwd);
      const rows: string[][] = [];
      for (const { name, words, goalMs } of commands.filter((command) => isWanted(command.name))) {
        const times = await firstWords([join(packageFolder, 'bin', 'splitbrain.js'), ...words], cwd);
        const middle = median(times);
        const ratio = `${(middle / median(node)).toFixed(1)}×`;
        rows.push([name, ms(middle), range(times), ratio, ms(goalMs), middle <= goalMs ? 'yes' : 'no']);
      }
      return {
        table: [['until the first words', 'median', 'range', 'against Node alone', 'goal', 'met'], ...rows],
        failures: [],
      };
    } finally {
      rmSync(cwd, { recursive: true });
    }
  },
};

/** Returns the times in milliseconds until a program of Node prints something. */
async function firstWords(words: readonly string[], cwd: string): Promise<number[]> {
  const times: number[] = [];
  for (let start = 0; start < STARTS; start++) {
    const began = performance.now();
    const child = spawn(process.execPath, words, { cwd, stdio: ['ignore', 'pipe', 'pipe'] });
    const spoke = new Promise<number>((resolve) => {
      for (const stream of [child.stdout, child.stderr])
        stream.once('data', () => resolve(performance.now()));
    });
    const ended = new Promise((resolve) => child.once('exit', resolve));
    times.push((await spoke) - began);
    await ended;
  }
  return times;
}
