import { type ChildProcess, fork } from 'node:child_process';
import { compiledFile } from '../../base/compiled-file.js';
import { crashed } from './run-seed.js';
import type { SeedPoolOptions } from './seed-pool.js';
import type { SeedReport, SeedTask } from './seed-task.js';

/** A seed, and the settings with which a separate process runs it. */
export interface LoneSeed {
  readonly task: SeedTask;
  /** Folder of the campaign, in which runs on real clusters are kept. */
  readonly folder: string;
  readonly pool: Omit<SeedPoolOptions, 'worker'> & {
    /** Address of the threads' compiled module; absent for the usual one. */
    readonly worker?: string;
  };
}

/** Messages of the process: first that it has started, then the seed's report. */
export type FromLoneSeed = 'ready' | SeedReport;

/**
 * Number of processes that a seed must end to count as the cause. One may have been killed from outside, but hardly two
 * that ran the same seed.
 */
const ENDS_TO_PROVE_IT = 2;

/**
 * Runs a seed in a separate process. If the process ends each time without a report, the seed is reported as a crash.
 * @param signal ends the process when it is aborted, after the process has removed its cluster
 * @throws Error if the process cannot be started, which is not the fault of the seed
 */
export async function runAlone(seed: LoneSeed, signal?: AbortSignal): Promise<SeedReport> {
  const began = performance.now();
  const ends: string[] = [];
  while (ends.length < ENDS_TO_PROVE_IT) {
    const ended = await inOwnProcess(seed, signal);
    if (typeof ended !== 'string') return ended;
    ends.push(ended);
    if (signal?.aborted) break;
  }
  const how = [...new Set(ends)].join(' and ');
  const crash = `This seed crashes the process that runs it: ${ENDS_TO_PROVE_IT} separate processes ended ${how}.`;
  return crashed(seed.task, crash, performance.now() - began);
}

/** Returns the seed's report or, if the process ended without one, the way in which it ended, such as `by SIGSEGV`. */
function inOwnProcess(seed: LoneSeed, signal?: AbortSignal): Promise<SeedReport | string> {
  return new Promise((resolve, reject) => {
    const child: ChildProcess = fork(compiledFile(new URL('lone-seed.js', import.meta.url)), {
      execArgv: [],
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    let isReady = false;
    let report: SeedReport | undefined;
    const callOff = (): void => {
      if (child.connected) child.disconnect();
    };
    signal?.addEventListener('abort', callOff, { once: true });
    child.on('error', reject);
    child.on('message', (said: FromLoneSeed) => {
      if (said !== 'ready') report = said;
      else {
        isReady = true;
        child.send(seed);
      }
    });
    child.on('exit', (code, by) => {
      signal?.removeEventListener('abort', callOff);
      const how = by === null ? `with exit code ${code}` : `by ${by}`;
      if (report) resolve(report);
      else if (isReady || signal?.aborted) resolve(how);
      else reject(new Error(`The process for seed ${seed.task.number} did not start: it ended ${how}.`));
    });
  });
}
