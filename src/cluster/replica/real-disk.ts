import {
  closeSync,
  existsSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import type { Disk } from '../../api/host.js';

interface PendingSync {
  readonly file: string;
  readonly done: () => void;
  readonly failed: (() => void) | undefined;
}

/**
 * A replica's files in a directory. Appends go straight to the operating system, so they survive a process crash;
 * after `sync` they also survive a power failure.
 *
 * Disk errors that the replica does not handle terminate the server, because the contents are unknown after a failed fsync.
 */
export class RealDisk implements Disk {
  readonly #dir: string;
  readonly #open = new Map<string, number>();
  #waiting: PendingSync[] = [];
  #syncing = false;
  #closed = false;
  /** Whether a file was created since the directory was last fsynced. */
  #isDirDirty = false;

  /** @param dir the directory, which is created if necessary */
  constructor(dir: string) {
    this.#dir = dir;
    mkdirSync(dir, { recursive: true });
  }

  read(file: string): string {
    const path = this.#path(file);
    if (!existsSync(path)) return '';
    this.#descriptor(file);
    return readFileSync(path, 'utf8');
  }

  append(file: string, text: string): void {
    const descriptor = this.#descriptor(file);
    const bytes = Buffer.from(text, 'utf8');
    for (let written = 0; written < bytes.length;) written += writeSync(descriptor, bytes, written);
  }

  truncate(file: string, length: number): void {
    const descriptor = this.#descriptor(file);
    if (length >= fstatSync(descriptor).size) return;
    ftruncateSync(descriptor, length);
    // Otherwise a power failure could mix later appends with the data that they replaced.
    fdatasyncSync(descriptor);
  }

  /** Implements `Disk.sync`. Calls made while an fsync is in progress share the next one (group commit), and its error. */
  sync(file: string, done: () => void, failed?: () => void): void {
    this.#path(file);
    this.#waiting.push({ file, done, failed });
    if (!this.#syncing) this.#syncNext();
  }

  /** Fsyncs all files and drops pending callbacks, for shutdown. */
  close(): void {
    this.#closed = true;
    this.#waiting = [];
    for (const descriptor of this.#open.values()) fsyncSync(descriptor);
    // An fsync in progress still needs its descriptor, which is closed when the process exits.
    if (!this.#syncing) for (const descriptor of this.#open.values()) closeSync(descriptor);
    this.#open.clear();
  }

  #syncNext(): void {
    const batch = this.#waiting;
    this.#waiting = [];
    this.#syncing = true;
    let remaining = 1;
    let hasFailed = false;
    const onSynced = (error?: Error | null): void => {
      if (error && batch.some(({ failed }) => !failed)) throw error;
      if (error) hasFailed = true;
      if (--remaining > 0) return;
      // Callbacks may request further fsyncs, which then join the next batch.
      for (const { done, failed } of batch) if (!this.#closed) (hasFailed ? failed : done)?.();
      this.#syncing = false;
      if (this.#waiting.length > 0) this.#syncNext();
    };
    for (const file of new Set(batch.map(({ file }) => file))) {
      remaining++;
      fdatasync(this.#descriptor(file), onSynced);
    }
    if (this.#isDirDirty) {
      this.#isDirDirty = false;
      remaining++;
      const dir = openSync(this.#dir, 'r');
      fsync(dir, (error) => {
        closeSync(dir);
        if (error) this.#isDirDirty = true;
        onSynced(error);
      });
    }
    onSynced();
  }

  #descriptor(file: string): number {
    let descriptor = this.#open.get(file);
    if (descriptor === undefined) {
      const path = this.#path(file);
      const isNew = !existsSync(path);
      descriptor = openSync(path, 'a');
      this.#open.set(file, descriptor);
      // A previous incarnation may not have fsynced the file, and recovered data must be durable.
      if (isNew) this.#isDirDirty = true;
      else fdatasyncSync(descriptor);
    }
    return descriptor;
  }

  #path(file: string): string {
    if (!/^[A-Za-z0-9_-][A-Za-z0-9._-]*$/.test(file)) {
      throw new Error(
        `Invalid file name ${JSON.stringify(file)}. Use letters, digits, ".", "_" and "-", and do not start with a dot.`,
      );
    }
    return join(this.#dir, file);
  }
}
