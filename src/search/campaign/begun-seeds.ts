import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomic } from '../../base/files.js';

/**
 * The numbers of the seeds that a campaign has begun, in `begun.jsonl`, one on each line. A seed that is listed there but
 * has no report in the journal was running when an earlier process of the campaign ended, whether it ended itself or was
 * killed.
 */
export class BegunSeeds {
  readonly #file: string;

  constructor(folder: string) {
    this.#file = join(folder, 'begun.jsonl');
  }

  /** Adds a seed's number. It is in the file when this returns. */
  note(number: number): void {
    appendFileSync(this.#file, `${number}\n`);
  }

  /**
   * Returns the numbers in ascending order, each once. Lines that are not numbers, such as one that was cut off, are
   * skipped.
   */
  numbers(): readonly number[] {
    if (!existsSync(this.#file)) return [];
    const lines = readFileSync(this.#file, 'utf8').split('\n').slice(0, -1);
    const numbers = lines.filter((line) => /^\d{1,15}$/.test(line)).map(Number);
    return [...new Set(numbers)].sort((a, b) => a - b);
  }

  /** Removes all numbers but these. Called when the process ends in good order. */
  keepOnly(numbers: readonly number[]): void {
    if (numbers.length === 0) {
      rmSync(this.#file, { force: true });
      return;
    }
    writeFileAtomic(this.#file, numbers.map((number) => `${number}\n`).join(''));
  }
}
