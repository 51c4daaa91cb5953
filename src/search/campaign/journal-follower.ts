import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { parseJson } from '../../history/parse-json.js';
import type { KnownFailures } from './known-failures.js';
import { seedReportSchema } from './seed-report-schema.js';
import type { SeedReport } from './seed-task.js';
import { emptyTally, inOrder, type Tally, withReport } from './tally.js';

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
    this.#tally = inOrder(this.#tally);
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
      this.#tally = withReport(this.#tally, report, this.#known);
      this.#wallMs += report.wallMs;
      this.#seen.add(report.number);
    } catch {
      // The line was cut off in a crash, or is no report at all: `torture` says so when it continues the campaign.
    }
  }
}
