import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** The timeout of a subprocess in milliseconds. Every valid benchmark finishes sooner. */
const LIMIT_MS = 120_000;

/**
 * Runs a script from this directory in a fresh process and parses the JSON that it prints.
 * @throws Error if it fails, times out or runs out of memory
 */
export async function inSubprocess<Result>(script: string, argument: string): Promise<Result> {
  const path = fileURLToPath(new URL(script, import.meta.url));
  const flags = ['--max-old-space-size=8192'];
  const { stdout } = await run(process.execPath, [...flags, path, argument], { timeout: LIMIT_MS });
  return JSON.parse(stdout) as Result;
}

/**
 * Returns the peak memory of this process in MiB, including Node and the history. A check cannot be measured in
 * isolation, because it reuses memory that was freed after the history was generated.
 */
export const peakMemoryMb = (): number => process.resourceUsage().maxRSS / 1024;
