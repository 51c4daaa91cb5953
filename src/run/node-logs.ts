import { closeSync, mkdirSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { fileNameFor } from '../base/file-name.js';

/** Formats a line of a log: milliseconds, then the text of the node. */
export function logLine(atMs: number, text: string): string {
  return `${atMs.toFixed(3)} ${text}`;
}

/** Writes the log lines of simulated nodes to `logs/<node>.log`, each with its virtual time. */
export class NodeLogs {
  readonly #dir: string;
  readonly #files = new Map<string, number>();

  constructor(dir: string) {
    this.#dir = dir;
  }

  add(node: string, atMs: number, text: string): void {
    let file = this.#files.get(node);
    if (file === undefined) {
      mkdirSync(this.#dir, { recursive: true });
      file = openSync(join(this.#dir, `${fileNameFor(node)}.log`), 'w');
      this.#files.set(node, file);
    }
    writeSync(file, `${logLine(atMs, text)}\n`);
  }

  close(): void {
    for (const file of this.#files.values()) closeSync(file);
    this.#files.clear();
  }
}
