import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { parseJson } from '../../history/parser.js';
import { type Blob, CampaignFolder } from '../campaign/campaign-folder.js';
import type { KnownFailures } from '../campaign/failure.js';
import { type CampaignLock, lockHolder } from '../campaign/lock.js';
import { type SeedReport, seedReportSchema } from '../campaign/run-seed.js';
import { addReport, emptyTally, sortTally, type Tally } from '../campaign/tally.js';
import { matrixOf } from '../campaign/trend.js';
import type { StoreFolder } from './store-folders.js';

/** Summary of a campaign in lists. */
export interface CampaignSummary {
  /** Path of its folder, relative to the store. */
  readonly path: string;
  /** Results so far. */
  readonly blob: Blob;
  /** The process that runs the campaign; absent when none is alive. */
  readonly running?: CampaignLock;
  /** A text that is equal for campaigns with the same matrix. */
  readonly matrix: string;
  readonly hasReport: boolean;
}

/**
 * Summarises a campaign from its blob or, where that is missing or out of date, from its journal.
 * @param follower reads the campaign's journal, and remembers what it has read before
 * @throws CampaignFolderError when the folder does not belong to a campaign of this version
 */
export function readCampaignSummary(
  store: string,
  { path, files }: StoreFolder,
  follower: JournalFollower,
): CampaignSummary {
  const folder = new CampaignFolder(join(store, path));
  const running = files.has('running.json') ? lockHolder(folder.path) : undefined;
  const written = files.has('blob.json') ? folder.readBlob() : undefined;
  const isSettled = written && (written.complete || !files.has('journal.jsonl')) && !running;
  const blob = isSettled ? written : fromJournal(folder, follower, running);
  return {
    path,
    blob,
    ...(running && { running }),
    matrix: matrixOf(blob.campaign),
    hasReport: files.has('index.html'),
  };
}

/** Summarises a campaign that is running or was interrupted. */
function fromJournal(
  folder: CampaignFolder,
  follower: JournalFollower,
  running: CampaignLock | undefined,
): Blob {
  const file = folder.read() ?? folder.outcome();
  const tally = follower.read(file);
  // Several seeds ran at the same time, so the sum of their times is divided by the number of workers.
  const wallMs = follower.wallMs / Math.max(1, running?.workers ?? 1);
  return { ...file, tally, wallMs, complete: false };
}

const CHUNK = 1 << 20;
const LINE_BREAK = 0x0a;

/** Follows a journal that another process writes; each read takes up only the lines added since the last one. */
export class JournalFollower {
  readonly #file: string;
  #offset = 0;
  #rest = Buffer.alloc(0);
  #tally: Tally = emptyTally;
  #wallMs = 0;
  #seen = new Set<number>();
  #known: KnownFailures | undefined;

  constructor(file: string) {
    this.#file = file;
  }

  /** Milliseconds that the seeds took in all, added up. */
  get wallMs(): number {
    return this.#wallMs;
  }

  /**
   * Reads new lines and returns the tally of all seeds so far. Lines that are incomplete or cannot be read are ignored.
   * @param known the campaign's known failures, which stay the same
   */
  read(known?: KnownFailures): Tally {
    this.#known = known;
    let handle: number;
    try {
      handle = openSync(this.#file, 'r');
    } catch {
      return this.#tally;
    }
    try {
      const { size } = fstatSync(handle);
      if (size < this.#offset) this.#begin();
      const chunk = Buffer.alloc(Math.min(CHUNK, Math.max(1, size - this.#offset)));
      for (;;) {
        const length = readSync(handle, chunk, 0, chunk.length, this.#offset);
        if (length === 0) break;
        this.#offset += length;
        this.#take(Buffer.concat([this.#rest, chunk.subarray(0, length)]));
      }
    } finally {
      closeSync(handle);
    }
    this.#tally = sortTally(this.#tally);
    return this.#tally;
  }

  /** Starts again from the beginning, because the file was replaced. */
  #begin(): void {
    this.#offset = 0;
    this.#rest = Buffer.alloc(0);
    this.#tally = emptyTally;
    this.#wallMs = 0;
    this.#seen = new Set();
  }

  #take(bytes: Buffer): void {
    let from = 0;
    for (let index = bytes.indexOf(LINE_BREAK); index >= 0; index = bytes.indexOf(LINE_BREAK, from)) {
      this.#note(bytes.toString('utf8', from, index));
      from = index + 1;
    }
    this.#rest = Buffer.from(bytes.subarray(from));
  }

  #note(line: string): void {
    try {
      const report = seedReportSchema.parse(parseJson(line)) as SeedReport;
      if (this.#seen.has(report.number)) return;
      this.#tally = addReport(this.#tally, report, this.#known);
      this.#wallMs += report.wallMs;
      this.#seen.add(report.number);
    } catch {
      // The line was cut off in a crash, or is no report at all: `torture` says so when it continues the campaign.
    }
  }
}
