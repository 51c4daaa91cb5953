import type { RecordLine } from '../../api/host.js';
import { SimulatedDisk } from '../../cluster/simulation/simulated-disk.js';

/** A sync that has begun and not ended. */
interface PendingSync {
  readonly file: string;
  /** Number of pieces of the file that it makes durable. */
  readonly length: number;
  readonly done: () => void;
}

/** A disk whose syncs end when the search says so, in the order in which they began. */
export class LocalDisk extends SimulatedDisk {
  readonly pending: PendingSync[] = [];
  readonly #ends: (() => void)[];

  constructor() {
    const ends: (() => void)[] = [];
    super((end) => void ends.push(end));
    this.#ends = ends;
  }

  override sync(file: string, done: () => void): void {
    super.sync(file, done);
    this.pending.push({ file, length: this.files.get(file)?.pieces.length ?? 0, done });
  }

  /** Ends the sync that began first. */
  endSync(): void {
    this.pending.shift();
    this.#ends.shift()?.();
  }

  /** Loses everything that was not synced, as a power failure does. */
  losePower(): void {
    this.pending.length = 0;
    this.#ends.length = 0;
    this.crash('lost', () => 0);
  }

  /** The content as a text, which also tells what a crash would lose. */
  get content(): string {
    return [...this.files]
      .filter(([, { pieces }]) => pieces.length > 0)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, { pieces, synced }]) => `${name}:${synced}:${pieces.map(textOf).join('')}`)
      .join('\n');
  }
}

const textOf = (piece: string | RecordLine): string =>
  JSON.stringify(typeof piece === 'string' ? piece : [piece.record]);
