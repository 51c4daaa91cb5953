import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageFolder } from '../src/run/version.js';
import type { Group, Measurement } from './group.js';
import { median, ms, range } from './measure.js';

/** The commands, each with a goal for its time to first output in milliseconds. */
const commands = [
  { name: 'start --version', args: ['--version'], goalMs: 200 },
  { name: 'start --help', args: ['--help'], goalMs: 200 },
  { name: 'start test', args: ['test', '--time-limit', '100ms', '--faults', 'none'], goalMs: 200 },
];
const STARTS = 11;

/** Measures each command's time to first output. For `test`, that is the line that announces the run. */
export const startGroup: Group = {
  names: commands.map(({ name }) => name),
  async measure(isWanted): Promise<Measurement> {
    const cwd = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
    try {
      const node = await timesToFirstOutput(['-e', 'console.log()'], cwd);
      const rows: string[][] = [];
      for (const { name, args, goalMs } of commands.filter((command) => isWanted(command.name))) {
        const times = await timesToFirstOutput([join(packageFolder, 'bin', 'splitbrain.js'), ...args], cwd);
        const medianMs = median(times);
        const ratio = `${(medianMs / median(node)).toFixed(1)}×`;
        rows.push([name, ms(medianMs), range(times), ratio, ms(goalMs), medianMs <= goalMs ? 'yes' : 'no']);
      }
      return {
        table: [['time to first output', 'median', 'range', '× Node startup', 'goal', 'met'], ...rows],
        failures: [],
      };
    } finally {
      rmSync(cwd, { recursive: true });
    }
  },
};

/** Runs Node several times and returns the time to first output of each run, in milliseconds. */
async function timesToFirstOutput(args: readonly string[], cwd: string): Promise<number[]> {
  const times: number[] = [];
  for (let start = 0; start < STARTS; start++) {
    const began = performance.now();
    const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'pipe', 'pipe'] });
    const firstOutput = new Promise<number>((resolve) => {
      for (const stream of [child.stdout, child.stderr])
        stream.once('data', () => resolve(performance.now()));
    });
    const exited = new Promise((resolve) => child.once('exit', resolve));
    times.push((await firstOutput) - began);
    await exited;
  }
  return times;
}
