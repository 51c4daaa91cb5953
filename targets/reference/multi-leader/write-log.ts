import { type Host, RecordLog } from 'splitbrain/replica';
import { GrowingVector, nameOf, type VersionVector, type WriteId } from '../parts/version-vector.js';
import type { Carried, Write } from './write.js';

/** A write as a line of the log: without names, since every leader writes and syncs every write. */
type Line = readonly [
  origin: string,
  number: number,
  key: string,
  f: string,
  value: unknown,
  stamp: number,
  after: VersionVector,
  via: readonly string[],
  hops: number,
  more: Pick<Write, 'replaces' | 'base'>,
];

function toLine({ write, via, hops }: Carried): Line {
  const { origin, number, key, f, value, stamp, after, replaces, base } = write;
  return [origin, number, key, f, value, stamp, after, via, hops, { replaces, base }];
}

function fromLine(line: Line): Carried {
  // By index, because taking a list apart needs an iterator.
  const { 0: origin, 1: number, 2: key, 3: f, 4: value, 5: stamp, 6: after, 7: via, 8: hops } = line;
  const { replaces, base } = line[9];
  return { write: { origin, number, key, f, value, stamp, after, replaces, base }, via, hops };
}

/** All writes that a leader has taken from clients or received from others, in the order in which they came. */
export class WriteLog {
  readonly #records: RecordLog<Line>;
  readonly #trustsDisk: boolean;
  readonly #entries: Carried[];
  /** Writes that came before an earlier one of the same leader. */
  readonly #early = new Set<string>();
  readonly #received = new GrowingVector();
  #durable: number;

  /** @param trustsDisk for a planted bug: true if entries count as durable before the disk has synced them */
  constructor(host: Host, trustsDisk = false) {
    this.#trustsDisk = trustsDisk;
    this.#records = new RecordLog(host, 'writes');
    this.#entries = this.#records.recover().map(fromLine);
    this.#durable = this.#entries.length;
    for (const { write } of this.#entries) this.#note(write);
  }

  get entries(): readonly Carried[] {
    return this.#entries;
  }

  /** Number of entries that survive any crash. Others know nothing of the rest. */
  get durable(): number {
    return this.#trustsDisk ? this.#entries.length : this.#durable;
  }

  /** The writes in the log, as far as no earlier one of the same leader is missing. */
  get received(): VersionVector {
    return this.#received.now;
  }

  has(write: WriteId): boolean {
    return this.#received.last(write.origin) >= write.number || this.#isEarly(write);
  }

  append(carried: Carried): void {
    this.#entries.push(carried);
    this.#records.append(toLine(carried));
    this.#note(carried.write);
  }

  /** Calls back when everything appended so far is durable. */
  sync(done: () => void): void {
    const { length } = this.#entries;
    this.#records.sync(() => {
      this.#durable = length;
      done();
    });
  }

  #isEarly(write: WriteId): boolean {
    return this.#early.size > 0 && this.#early.has(nameOf(write));
  }

  #note(write: WriteId): void {
    const { origin } = write;
    const last = this.#received.last(origin);
    if (write.number !== last + 1) {
      if (write.number > last) this.#early.add(nameOf(write));
      return;
    }
    this.#received.add(write);
    if (this.#early.size === 0) return;
    for (let number = write.number + 1; this.#early.delete(nameOf({ origin, number })); number++) {
      this.#received.add({ origin, number });
    }
  }
}
