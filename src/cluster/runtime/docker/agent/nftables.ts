// A long-lived `nft` process. A command takes about a millisecond, where starting `nft` for it would take tens.

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';

/** The output of `list counters`. */
interface CounterList {
  readonly nftables: readonly { readonly counter?: { readonly name: string; readonly packets: number } }[];
}

/** The packet counts of named counters. */
export type PacketCounts = ReadonlyMap<string, number>;

/** Changes and reads one nftables table. After the first error, all calls fail. */
export class Nftables {
  readonly #table: string;
  readonly #input: Writable;
  readonly #waiting: { resolve: (counts: PacketCounts) => void; reject: (error: Error) => void }[] = [];
  #failure: Error | undefined;

  /** @param table the table's family and name */
  constructor(table: string) {
    this.#table = table;
    // On one pipe, an error is sure to arrive before the response to the next command.
    const child = spawn('sh', ['-c', 'exec nft --json --interactive 2>&1'], {
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    this.#input = child.stdin.on('error', () => {});
    createInterface({ input: child.stdout }).on('line', (line) => this.#receive(line));
    child.once('close', () => this.#fail('it has exited'));
  }

  /** Applies these statements in one transaction, and then reads the table's counters. */
  run(statements: readonly string[] = []): Promise<PacketCounts> {
    if (this.#failure) return Promise.reject(this.#failure);
    // Only the second line has a response, unless the first one fails.
    this.#input.write(`${statements.join('; ')}\nlist counters table ${this.#table}\n`);
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }));
  }

  #receive(line: string): void {
    if (!line.startsWith('{')) return this.#fail(line);
    const counters = (JSON.parse(line) as CounterList).nftables.flatMap(({ counter }) => counter ?? []);
    this.#waiting.shift()?.resolve(new Map(counters.map(({ name, packets }) => [name, packets])));
  }

  #fail(reason: string): void {
    this.#failure ??= new Error(`nft cannot filter packets: ${reason}`);
    for (const { reject } of this.#waiting.splice(0)) reject(this.#failure);
  }
}
