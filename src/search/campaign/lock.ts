import { readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { writeFileAtomic } from '../../base/files.js';
import { type Owner, ownerState, thisOwner } from '../../cluster/docker/owner.js';

/** Contents of `running.json`, which exists while a process works on the campaign. */
export interface CampaignLock extends Owner {
  readonly version: 1;
  /** `seeds` while seeds run; `failures` while their failures are kept and shrunk. */
  readonly phase: 'seeds' | 'failures';
  /** Time at which this session began, in ISO 8601. There may have been earlier sessions that were interrupted. */
  readonly since: string;
  /** Number of seeds that were done before this session. */
  readonly doneBefore: number;
  readonly workers: number;
  /** Milliseconds that this session may take; absent where only the number of seeds is limited. */
  readonly budgetMs?: number;
  /** Number of seeds of this shard; absent where only time limits them. */
  readonly seeds?: number;
}

/** A session as described by the process that begins it. */
export type SessionInfo = Omit<CampaignLock, 'version' | keyof Owner>;

const schema = z.looseObject({
  version: z.literal(1),
  host: z.string(),
  boot: z.string(),
  pidSpace: z.string(),
  pid: z.int().positive(),
  started: z.string(),
  phase: z.enum(['seeds', 'failures']),
  since: z.iso.datetime(),
  doneBefore: z.number(),
  workers: z.number(),
  budgetMs: z.number().optional(),
  seeds: z.number().optional(),
});

/**
 * Milliseconds between updates of the file's time, by which machines that share the store see that the process is alive.
 */
const RENEWED_EVERY_MS = 10_000;
/** Milliseconds without an update after which a process on another machine counts as dead. */
const GONE_AFTER_MS = 60_000;
/** Milliseconds after which an attempt to claim a campaign counts as abandoned; it normally takes microseconds. */
const TAKEN_WITHIN_MS = 10_000;

const fileIn = (folder: string): string => join(folder, 'running.json');

const noteOf = (session: SessionInfo): string =>
  `${JSON.stringify({ version: 1, ...thisOwner(), ...session } satisfies CampaignLock, undefined, 2)}\n`;

/**
 * Claims a campaign for this process, unless another one works on it. Of several that try at once, one succeeds.
 * @returns whether this process now holds the campaign; it does until `releaseLock`
 */
export function acquireLock(folder: string, session: SessionInfo): boolean {
  const file = fileIn(folder);
  // Only the process that created this file may replace `running.json`, and doing so removes the file.
  const next = `${file}.next`;
  const tried = statSync(next, { throwIfNoEntry: false });
  if (tried && Date.now() - tried.mtimeMs > TAKEN_WITHIN_MS) rmSync(next, { force: true });
  try {
    writeFileSync(next, noteOf(session), { flag: 'wx' });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
  if (isWorkedOn(folder)) {
    rmSync(next, { force: true });
    return false;
  }
  renameSync(next, file);
  return true;
}

/** Updates the session's progress. The process must hold the campaign. */
export function updateLock(folder: string, session: SessionInfo): void {
  writeFileAtomic(fileIn(folder), noteOf(session));
}

/** Updates the file's time regularly until the returned function is called. */
export function renewLock(folder: string): () => void {
  const timer = setInterval(() => {
    try {
      const now = new Date();
      utimesSync(fileIn(folder), now, now);
    } catch {
      // The folder was removed, or its disk is gone: the campaign's next write reports it.
    }
  }, RENEWED_EVERY_MS);
  timer.unref();
  return () => clearInterval(timer);
}

/** Releases a campaign that this process has worked on. */
export function releaseLock(folder: string): void {
  rmSync(fileIn(folder), { force: true });
}

/** Returns the process on this machine that works on a campaign; undefined where there is none, or it was killed. */
export function lockHolder(folder: string): CampaignLock | undefined {
  const running = readRunning(folder);
  return running && ownerState(running) === 'alive' ? running : undefined;
}

/** Returns whether a process may be working on the campaign, on this machine or another. */
function isWorkedOn(folder: string): boolean {
  const running = readRunning(folder);
  if (!running) return false;
  const state = ownerState(running);
  if (state !== 'unknown') return state === 'alive';
  const { mtimeMs = 0 } = statSync(fileIn(folder), { throwIfNoEntry: false }) ?? {};
  return Date.now() - mtimeMs < GONE_AFTER_MS;
}

function readRunning(folder: string): CampaignLock | undefined {
  try {
    return schema.parse(JSON.parse(readFileSync(fileIn(folder), 'utf8'))) as CampaignLock;
  } catch {
    return undefined;
  }
}
