import { CompactedLog, type Host } from 'splitbrain/replica';
import type { Gather } from '../parts/gather.js';
import type { LeaderlessBug } from './bugs.js';
import type { Cell } from './cell.js';
import type { LeaderlessOptions } from './options.js';
import type { Quorums } from './quorums.js';
import type { Storage } from './storage.js';

/** Pause between two attempts to deliver, in milliseconds. */
const AGAIN_MS = 200;

/** Number of records, beside two for each hint, after which the log begins anew. */
const RECORDS_KEPT = 100;

/** A key of which a node must still get what this one holds. */
interface Hint {
  readonly key: string;
  /** The node for which it is kept. */
  readonly owner: string;
  /** Time of day in milliseconds; absent once the hint is delivered or thrown away. */
  readonly since?: number;
}

/**
 * Keeps writes for nodes that could not be reached, and delivers them when those are back (hinted handoff; DeCandia and
 * others, "Dynamo", SOSP 2007, section 4.6). What is delivered is joined with what is there, so it replaces nothing newer.
 */
export class Hints {
  readonly #host: Host;
  readonly #options: LeaderlessOptions;
  readonly #bugs: ReadonlySet<LeaderlessBug>;
  readonly #storage: Storage;
  readonly #gather: Gather;
  readonly #quorums: Quorums;
  readonly #epoch: () => number;
  readonly #log: CompactedLog<readonly Hint[], Hint>;
  /** By owner and key. */
  readonly #hints = new Map<string, Hint>();
  /** Names of the hints that are on their way. */
  readonly #sent = new Set<string>();
  #isWaiting = false;
  /** Number of records since the log began anew. */
  #recorded = 0;

  constructor(
    host: Host,
    options: LeaderlessOptions,
    bugs: ReadonlySet<LeaderlessBug>,
    storage: Storage,
    gather: Gather,
    quorums: Quorums,
    epoch: () => number,
  ) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#storage = storage;
    this.#gather = gather;
    this.#quorums = quorums;
    this.#epoch = epoch;
    this.#log = new CompactedLog(host, 'hints');
    const { base = [], records } = this.#log.recover();
    if (!bugs.has('forget-hints')) for (const hint of [...base, ...records]) this.#note(hint);
    this.#tell();
    this.#deliverLater();
  }

  /** Keeps what this node holds of a key for another node; calls back when the hint is durable. */
  keep(key: string, owner: string, done: () => void): void {
    this.#record({ key, owner, since: this.#host.clock.wall() });
    this.#host.probe?.('a write is kept for another node');
    this.#tell();
    this.#log.sync(done);
    this.#deliverLater();
  }

  /** Writes a hint, or its end, to the disk. */
  #record(hint: Hint): void {
    this.#note(hint);
    this.#log.append(hint);
    if (++this.#recorded < RECORDS_KEPT + 2 * this.#hints.size) return;
    this.#recorded = 0;
    this.#log.compact([...this.#hints.values()]);
  }

  #note(hint: Hint): void {
    if (hint.since === undefined) this.#hints.delete(nameOf(hint));
    else this.#hints.set(nameOf(hint), hint);
  }

  #deliverLater(): void {
    if (this.#isWaiting || this.#hints.size === 0) return;
    this.#isWaiting = true;
    this.#host.after(AGAIN_MS, () => {
      this.#isWaiting = false;
      for (const hint of this.#hints.values()) this.#deliver(hint);
      this.#deliverLater();
    });
  }

  #deliver(hint: Hint): void {
    const { key, owner, since = 0 } = hint;
    const { hintTtlMs, phaseTimeoutMs } = this.#options;
    const cell = this.#storage.get(key);
    if (hintTtlMs > 0 && this.#host.clock.wall() > since + hintTtlMs) {
      this.#host.log(`a hint for ${owner} is too old: ${key}`);
      this.#end(hint, cell);
      return;
    }
    const name = nameOf(hint);
    if (this.#sent.has(name)) return;
    this.#sent.add(name);
    const to = { nodes: [owner], need: 1 };
    const isBlind = this.#bugs.has('hint-overwrites');
    const body = { type: 'store', key, cell, epoch: this.#epoch(), ...(isBlind && { isBlind }) };
    this.#gather.ask(
      to,
      body,
      phaseTimeoutMs,
      () => to,
      (answers) => {
        this.#sent.delete(name);
        // If a newer write has come meanwhile, the hint stays until that is delivered too.
        if (answers && this.#storage.get(key) === cell) this.#end(hint, cell);
      },
    );
    if (this.#bugs.has('hint-once')) this.#end(hint, cell);
  }

  /** Ends a hint, and forgets the key if this node was only standing in for others. */
  #end({ key, owner }: Hint, cell: Cell): void {
    const end = { key, owner };
    this.#record(end);
    this.#tell();
    const isKept = [...this.#hints.values()].some((other) => other.key === key);
    if (!isKept && !this.#quorums.placementOf(key).homes.includes(this.#host.id)) {
      this.#storage.forget(key, cell);
    }
  }

  #tell(): void {
    this.#host.metrics?.({ hints: this.#hints.size });
  }
}

const nameOf = ({ key, owner }: Hint): string => `${owner} ${key}`;
