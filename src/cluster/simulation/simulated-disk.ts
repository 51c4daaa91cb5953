import type { DiskFailure, UnsyncedOutcome } from '../../api/cluster.js';
import type { Disk, RecordLine } from '../../api/host.js';
import { DiskError } from '../replica/disk-error.js';
import { freezeDeep } from './freeze-deep.js';

interface File {
  /** Everything appended, in pieces. Records become text only when something needs it. */
  readonly pieces: (string | RecordLine)[];
  /** Number of pieces that survive any crash. */
  synced: number;
}

/** Returns the error of a failing disk. It has no stack, which nobody reads and which takes long to collect. */
function failure(code: DiskError['code'], message: string): DiskError {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = new DiskError(code, message);
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

/** A node's disk, which keeps its content when the node crashes. */
export class SimulatedDisk implements Disk {
  readonly #files = new Map<string, File>();
  readonly #whenSynced: (done: () => void) => void;
  readonly #freezes: boolean;
  /** Present failure of the disk; undefined if it works. */
  failing: DiskFailure | undefined;
  /** Milliseconds that each sync takes more than usual. */
  moreSyncMs = 0;

  /**
   * @param whenSynced calls back when a sync that begins now has ended; syncs end in the order of the calls
   * @param freezes true to freeze every record, so that a replica that changes one fails at once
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

  append(name: string, text: string): void {
    this.#append(name, text);
  }

  appendLine(name: string, line: RecordLine): void {
    this.#append(name, line);
    if (this.#freezes) freezeDeep(line.record);
  }

  #append(name: string, piece: string | RecordLine): void {
    if (this.failing === 'full') throw failure('ENOSPC', `${name}: no space left on the disk`);
    if (this.failing === 'error') throw failure('EIO', `${name}: the disk did not write`);
    this.#file(name).pieces.push(piece);
  }

  lines(name: string): readonly RecordLine[] | undefined {
    const { pieces } = this.#file(name);
    return pieces.every((piece) => typeof piece !== 'string') ? pieces : undefined;
  }

  truncate(name: string, length: number): void {
    cut(this.#file(name), 0, length);
  }

  sync(name: string, done: () => void, failed?: () => void): void {
    const file = this.#file(name);
    const { length } = file.pieces;
    this.#whenSynced(() => {
      if (this.failing === 'error') {
        if (!failed) throw failure('EIO', `${name}: the disk did not sync`);
        failed();
        return;
      }
      if (this.failing !== 'lying') file.synced = Math.max(file.synced, Math.min(length, file.pieces.length));
      done();
    });
  }

  /** Copies the disk's content. Returns a function that restores it; call it only while the node is down. */
  copy(): () => void {
    const files = [...this.#files].map(([name, { pieces }]) => [name, [...pieces]] as const);
    return () => {
      this.wipe();
      for (const [name, pieces] of files) {
        this.#files.set(name, { pieces: [...pieces], synced: pieces.length });
      }
    };
  }

  /** Names of the files with their content, and how many of its pieces survive any crash. */
  get files(): ReadonlyMap<string, Readonly<File>> {
    return this.#files;
  }

  /** Removes all files. The node must be down. */
  wipe(): void {
    this.#files.clear();
  }

  /**
   * Flips one bit of the written text, which stays ASCII.
   * @param unit returns numbers uniform in [0, 1), which choose the bit
   */
  flipBit(unit: () => number): void {
    const files = [...this.#files.values()];
    const total = files.reduce((sum, { pieces }) => sum + pieces.join('').length, 0);
    let place = Math.floor(unit() * total);
    for (const { pieces } of files) {
      for (const [index, piece] of pieces.entries()) {
        const text = String(piece);
        if (place < text.length) {
          const flipped = String.fromCharCode(text.charCodeAt(place) ^ (1 << Math.floor(unit() * 7)));
          pieces[index] = text.slice(0, place) + flipped + text.slice(place + 1);
          return;
        }
        place -= text.length;
      }
    }
  }

  /**
   * Applies a crash of the machine to unsynced data.
   * @param unit returns numbers uniform in [0, 1), which choose how much of the unsynced data a torn write leaves
   */
  crash(fate: UnsyncedOutcome, unit: () => number): void {
    for (const file of this.#files.values()) {
      const { pieces, synced } = file;
      if (fate === 'torn') cut(file, synced, Math.floor(unit() * pieces.slice(synced).join('').length));
      else if (fate === 'lost') pieces.length = synced;
      file.synced = pieces.length;
    }
  }
}

/** Cuts a file after the first `length` characters from a piece on. */
function cut(file: File, from: number, length: number): void {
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
