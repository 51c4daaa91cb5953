import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** Milliseconds after which a process is ended. Every valid measurement is faster. */
const LIMIT_MS = 120_000;

/**
 * Runs a script of this folder in a process of its own, without warming up, and reads the JSON that it prints.
 * @throws Error when it fails, takes two minutes or runs out of memory
 */
export async function inSubprocess<Result>(script: string, argument: string): Promise<Result> {
  const path = fileURLToPath(new URL(script, import.meta.url));
  const flags = ['--max-old-space-size=8192'];
  const { stdout } = await run(process.execPath, [...flags, path, argument], { timeout: LIMIT_MS });
  return JSON.parse(stdout) as Result;
}

/**
 * Returns the peak memory of this process in mebibytes, including Node and the history. The memory of a check alone
 * cannot be measured, because it reuses what was freed after the history was made.
 */
export const peakMemoryMb = (): number => process.resourceUsage().maxRSS / 1024;
