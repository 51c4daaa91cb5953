// The simulated disk. Its fault model: a crash keeps, loses or tears the data that was not fsynced; appends and
// fsyncs can fail; fsync can lie or be slow; a bit can flip. Truncation is always durable.

import type { DiskFailure, UnsyncedOutcome } from '../../api/cluster.js';
import type { Disk, RecordLine } from '../../api/host.js';
import { DiskError } from '../replica/record-log.js';

interface File {
  /** Everything that was appended. Records are serialized only on demand. */
  readonly pieces: (string | RecordLine)[];
  /** Number of pieces that are durable. */
  synced: number;
}

/** Creates a disk error without a stack trace, which would be slow to capture and is never read. */
function failure(code: DiskError['code'], message: string): DiskError {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = new DiskError(code, message);
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

/** A node's disk, which survives crashes. */
export class SimulatedDisk implements Disk {
  readonly #files = new Map<string, File>();
  readonly #whenSynced: (done: () => void) => void;
  readonly #freezes: boolean;
  /** The active failure, if any. */
  failing: DiskFailure | undefined;
  /** Extra latency of each fsync. */
  extraSyncMs = 0;

  /**
   * @param whenSynced calls back when an fsync that starts now completes; fsyncs complete in order
   * @param freezes whether to freeze records, so that a replica that mutates one fails immediately
   */
  constructor(whenSynced: (done: () => void) => void, freezes = false) {
    this.#whenSynced = whenSynced;
    this.#freezes = freezes;
  }

  #file(name: string): File {
    let file = this.#files.get(name);
    if (!file) {
      file = { pieces: [], synced: 0 };
      this.#files.set(name, file);
    }
    return file;
  }

  read(name: string): string {
    return this.#file(name).pieces.join('');
  }

  appendLine(name: string, line: RecordLine): void {
    this.append(name, line);
    if (this.#freezes) freezeDeep(line.record);
  }

  append(name: string, piece: string | RecordLine): void {
    if (this.failing === 'full') throw failure('ENOSPC', `${name}: no space left on device`);
    if (this.failing === 'error') throw failure('EIO', `${name}: write failed`);
    this.#file(name).pieces.push(piece);
  }

  lines(name: string): readonly RecordLine[] | undefined {
    const { pieces } = this.#file(name);
    return pieces.every((piece) => typeof piece !== 'string') ? pieces : undefined;
  }

  truncate(name: string, length: number): void {
    truncateAfter(this.#file(name), 0, length);
  }

  sync(name: string, done: () => void, failed?: () => void): void {
    const file = this.#file(name);
    const { length } = file.pieces;
    this.#whenSynced(() => {
      if (this.failing === 'error') {
        if (!failed) throw failure('EIO', `${name}: fsync failed`);
        failed();
        return;
      }
      if (this.failing !== 'lying') file.synced = Math.max(file.synced, Math.min(length, file.pieces.length));
      done();
    });
  }

  /**
   * Backs up the disk. Returns a function that restores the backup, which may be called only while the node is down.
   */
  copy(): () => void {
    const files = [...this.#files].map(([name, { pieces }]) => [name, [...pieces]] as const);
    return () => {
      this.wipe();
      for (const [name, pieces] of files) {
        this.#files.set(name, { pieces: [...pieces], synced: pieces.length });
      }
    };
  }

  /** The files by name. */
  get files(): ReadonlyMap<string, Readonly<File>> {
    return this.#files;
  }

  /** Removes all files. The node must be down. */
  wipe(): void {
    this.#files.clear();
  }

  /** Flips one random bit, keeping the text ASCII. */
  flipBit(unit: () => number): void {
    const files = [...this.#files.values()];
    const total = files.reduce((sum, { pieces }) => sum + pieces.join('').length, 0);
    let offset = Math.floor(unit() * total);
    for (const { pieces } of files) {
      for (const [index, piece] of pieces.entries()) {
        const text = String(piece);
        if (offset < text.length) {
          const flipped = String.fromCharCode(text.charCodeAt(offset) ^ (1 << Math.floor(unit() * 7)));
          pieces[index] = text.slice(0, offset) + flipped + text.slice(offset + 1);
          return;
        }
        offset -= text.length;
      }
    }
  }

  /**
   * Applies a machine crash to the data that was not fsynced.
   * @param unit the random source that decides how much of a torn write survives
   */
  crash(outcome: UnsyncedOutcome, unit: () => number): void {
    for (const file of this.#files.values()) {
      const { pieces, synced } = file;
      if (outcome === 'torn')
        truncateAfter(file, synced, Math.floor(unit() * pieces.slice(synced).join('').length));
      else if (outcome === 'lost') pieces.length = synced;
      file.synced = pieces.length;
    }
  }
}

/** Truncates a file to `length` characters after the start of the piece at `from`. */
function truncateAfter(file: File, from: number, length: number): void {
  const { pieces } = file;
  let index = from;
  for (let left = length; left > 0 && index < pieces.length; index++) {
    const text = String(pieces[index]);
    if (text.length > left) pieces[index] = text.slice(0, left);
    left -= text.length;
  }
  pieces.length = index;
  file.synced = Math.min(file.synced, index);
}

/** Freezes a value recursively and returns it. */
export function freezeDeep<T>(value: T): T {
  if (typeof value === 'object' && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    for (const field of Object.values(value)) freezeDeep(field);
  }
  return value;
}
