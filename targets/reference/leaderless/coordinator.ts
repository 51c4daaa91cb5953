import type { Host } from 'splitbrain/replica';
import type { Answer, Asked, Gather } from '../parts/gather.js';
import { compareVersions, type Version } from '../parts/version.js';
import type { Outcome } from './answers.js';
import type { LeaderlessBug } from './bugs.js';
import { type Cell, isRegister, join, NOTHING, type Versioned } from './cell.js';
import type { LeaderlessOptions } from './options.js';
import type { Quorums } from './quorums.js';

/** The node that a coordinator runs on, or the client that asks the replicas itself. */
export interface Surroundings {
  readonly options: LeaderlessOptions;
  readonly bugs: ReadonlySet<LeaderlessBug>;
  readonly quorums: Quorums;
  readonly gather: Pick<Gather, 'ask'>;
  /** Number of the configuration of members that the coordinator knows. */
  readonly epoch: () => number;
  /** False until it may use tags: after a crash the next life could otherwise use the same ones. */
  readonly isReady: () => boolean;
  /** Returns a text that no other write has. */
  readonly nextTag: () => string;
  /** Returns the time of day in milliseconds. */
  readonly wallMs: () => number;
  readonly probe?: Host['probe'];
  /** Keeps a cell for nodes that did not answer, and delivers it later. */
  readonly keepFor?: (nodes: readonly string[], key: string, cell: Cell) => void;
}

/** A replica's answer to a query. */
export interface Found {
  readonly from: string;
  /** The replica for which the answer counts: the one that gave it, or another one for which it stands in. */
  readonly owner: string;
  readonly cell: Cell;
}

/** Maximum number of times that a snapshot's keys are read while they keep changing. */
const MAX_COLLECTS = 6;

/**
 * Carries out clients' operations over all replicas. It implements the multi-writer register of Attiya, Bar-Noy and
 * Dolev ("Sharing memory robustly in message-passing systems", JACM 1995) in the form of Lynch and Shvartsman (1997);
 * quorums and phases are options.
 */
export class Coordinator {
  readonly #around: Surroundings;
  readonly #ownCounters = new Map<string, number>();

  constructor(around: Surroundings) {
    this.#around = around;
  }

  /** Returns whether the coordinator can already work, and refuses the operation if not. */
  mayBegin(done: (outcome: { ok: false; why: 'starting' }) => void): boolean {
    if (this.#around.isReady()) return true;
    this.#around.probe?.('a request reaches a node that is still starting');
    done({ ok: false, why: 'starting' });
    return false;
  }

  /** Writes a value under a version newer than any that a read quorum knows. */
  write(key: string, value: unknown, done: (outcome: Outcome<Version>) => void): void {
    const { bugs, options } = this.#around;
    if (!this.mayBegin(done)) return;
    this.#nextVersion(key, (version) => {
      if (!version) {
        done({ ok: false, why: 'no-quorum' });
        return;
      }
      this.spread(key, { value, version }, bugs.has('ack-before-quorum') ? 1 : options.w, (stored) => {
        if (stored) done({ ok: true, result: version });
        else done({ ok: false, why: bugs.has('fail-on-timeout') ? 'no-quorum' : 'indefinite' });
      });
    });
  }

  /** Reads what a read quorum knows together, and repairs replicas as the options say. */
  read(key: string, done: (outcome: Outcome<Cell>) => void): void {
    const { bugs, options } = this.#around;
    if (!this.mayBegin(done)) return;
    const onFound = (found: readonly Found[] | undefined): void => {
      if (!found) {
        done({ ok: false, why: 'no-quorum' });
        return;
      }
      const newest = joined(found);
      this.#repair(key, newest, found, (repaired) =>
        done(repaired ? { ok: true, result: newest } : { ok: false, why: 'no-quorum' }),
      );
    };
    this.query(key, bugs.has('read-one') ? 1 : options.r, onFound, isEmptyFallback);
  }

  /**
   * Reads several keys. A double collect reads them again until two reads in a row return the same: then all these
   * values existed together at a moment between the two (Afek and others, "Atomic snapshots of shared memory", JACM
   * 1993).
   */
  readMany(keys: readonly string[], done: (outcome: Outcome<Record<string, unknown>>) => void): void {
    const { bugs, options, probe } = this.#around;
    const once = options.snapshot === 'single-collect' || bugs.has('tear-snapshot');
    const look = (before: ReadonlyMap<string, Versioned> | undefined, looks: number): void => {
      if (looks === 3) probe?.('a read of several keys needs a third attempt');
      this.#collect(keys, (seen) => {
        if (!seen) done({ ok: false, why: this.#around.isReady() ? 'no-quorum' : 'starting' });
        else if (once || (before && sameVersions(before, seen))) done({ ok: true, result: valuesOf(seen) });
        else if (looks < MAX_COLLECTS) look(seen, looks + 1);
        else {
          probe?.('a read of several keys is given up');
          done({ ok: false, why: 'too-busy' });
        }
      });
    };
    look(undefined, 1);
  }

  /** Asks the replicas of a key what they have; calls back with undefined if fewer than `need` answer. */
  query(
    key: string,
    need: number,
    done: (found: readonly Found[] | undefined) => void,
    isLastResort?: Asked['isLastResort'],
  ): void {
    const { bugs, gather, quorums, options, probe } = this.#around;
    const whom = (): Asked => {
      const plain = quorums.toRead(key, need);
      const asked = plain.standIns && isLastResort ? { ...plain, isLastResort } : plain;
      return bugs.has('contact-too-few') ? { ...asked, nodes: asked.nodes.slice(0, need) } : asked;
    };
    const body = { type: 'query', key, epoch: this.#around.epoch(), msg_id: undefined };
    gather.ask(whom(), body, options.phaseTimeoutMs, whom, (answers) => {
      if (!answers) probe?.('too few replicas answer a query');
      done(answers?.map(({ from, owner, body: { cell } }) => ({ from, owner, cell: cell as Cell })));
    });
  }

  /** Stores a cell on the replicas of its key, and calls back when `need` of them have it, or time is up. */
  spread(key: string, cell: Cell, need: number, done: (stored: boolean) => void): void {
    const { options, quorums, keepFor, probe } = this.#around;
    const whom = (replicationFactor: number): Asked => {
      const asked = quorums.toWrite(key, replicationFactor);
      return keepFor ? { ...asked, onSilent: (nodes) => keepFor(nodes, key, cell) } : asked;
    };
    const anew = (): Asked => whom(options.w);
    this.#store(whom(need), key, cell, anew, (stored) => {
      if (!stored) probe?.('a write is confirmed by too few replicas');
      done(stored);
    });
  }

  #collect(keys: readonly string[], done: (seen: ReadonlyMap<string, Versioned> | undefined) => void): void {
    const seen = new Map<string, Versioned>();
    let failed = false;
    for (const key of keys) {
      this.read(key, (outcome) => {
        if (failed) return;
        if (!outcome.ok) {
          failed = true;
          done(undefined);
          return;
        }
        seen.set(key, isRegister(outcome.result) ? outcome.result : NOTHING);
        if (seen.size === keys.length) done(seen);
      });
    }
  }

  #nextVersion(key: string, done: (version: Version | undefined) => void): void {
    const { options, bugs, nextTag, wallMs } = this.#around;
    const tag = nextTag();
    if (options.order === 'last-write-wins') {
      done([Math.round(wallMs() * 1000), tag]);
    } else if (bugs.has('local-counter')) {
      const counter = (this.#ownCounters.get(key) ?? 0) + 1;
      this.#ownCounters.set(key, counter);
      done([counter, tag]);
    } else {
      this.query(key, options.r, (found) => done(found && [counterOf(joined(found)) + 1, tag]));
    }
  }

  /**
   * Stores a cell on these nodes, and calls back when enough of them have it.
   * @param anew returns whom to ask if the members change meanwhile
   */
  #store(asked: Asked, key: string, cell: Cell, anew: () => Asked, done: (stored: boolean) => void): void {
    const { gather, options } = this.#around;
    const body = { type: 'store', key, cell, epoch: this.#around.epoch(), msg_id: undefined };
    gather.ask(asked, body, options.phaseTimeoutMs, anew, (answers) => done(answers !== undefined));
  }

  /** Repairs replicas that are behind, and calls back when the read may answer. */
  #repair(key: string, newest: Cell, found: readonly Found[], done: (repaired: boolean) => void): void {
    const { options, bugs, quorums, probe } = this.#around;
    const { repair, w, r } = options;
    const holders: string[] = [];
    // Stand-ins are not repaired: they only keep writes that they must hand over.
    const stale: string[] = [];
    for (const { from, owner, cell } of found) {
      if (join(cell, newest) === cell) {
        if (!holders.includes(owner)) holders.push(owner);
      } else if (owner === from) stale.push(from);
    }
    const replicationFactor = (need: number) => (): Asked => quorums.toWrite(key, need);
    if (stale.length > 0) probe?.('the replicas of a read quorum disagree');
    if (haveOneCounter(newest, found)) probe?.('two writes have the same counter');
    const nothingWritten = newest === NOTHING || counterOf(newest) === 0;
    if (nothingWritten || repair === 'none' || bugs.has('skip-write-back')) {
      done(true);
    } else if (repair === 'async') {
      if (stale.length > 0)
        this.#store({ nodes: stale, need: stale.length }, key, newest, replicationFactor(r), () => {});
      done(true);
    } else if (repair === 'responders') {
      this.#store({ nodes: stale, need: stale.length }, key, newest, replicationFactor(r), done);
    } else {
      const asked = quorums.toRead(key, w - holders.length);
      if (holders.length < w) probe?.('a read writes back');
      const nodes = asked.nodes.filter((node) => !holders.includes(node));
      this.#store({ ...asked, nodes }, key, newest, replicationFactor(w), done);
    }
  }
}

/**
 * Returns whether a fallback node responded that it does not hold the key. Counting that at once would let a read in a healthy
 * cluster miss an acknowledged write whenever two replicas are a little slow.
 */
const isEmptyFallback = ({ from, owner, body }: Answer): boolean =>
  from !== owner && counterOf(body['cell'] as Cell) === 0;

/** Returns the counter of a register's version; for other objects 1 if they were ever written. */
const counterOf = (cell: Cell): number =>
  isRegister(cell) ? cell.version[0] : Math.min(1, Object.keys(cell.seen).length);

/** Returns whether any version differs from the newest only in its tag. */
function haveOneCounter(newest: Cell, found: readonly Found[]): boolean {
  if (!isRegister(newest)) return false;
  const [counter, tag] = newest.version;
  return found.some(({ cell }) => isRegister(cell) && cell.version[0] === counter && cell.version[1] !== tag);
}

/** Returns what several replicas hold together. */
export const joined = (found: readonly Found[]): Cell =>
  found.reduce<Cell>((newest, { cell }) => join(newest, cell), NOTHING);

function sameVersions(a: ReadonlyMap<string, Versioned>, b: ReadonlyMap<string, Versioned>): boolean {
  for (const [key, { version }] of a) {
    const other = b.get(key);
    if (!other || compareVersions(version, other.version) !== 0) return false;
  }
  return true;
}

const valuesOf = (seen: ReadonlyMap<string, Versioned>): Record<string, unknown> =>
  Object.fromEntries([...seen].map(([key, { value }]) => [key, value]));
