import type { Host } from '../../api/host.js';
import { RecordLog, type RecordLogOptions } from './record-log.js';

/** A record that holds a base. The newest one replaces all records before it. */
interface BaseRecord<Base> {
  /** Number that grows with every base, and so tells which of the two files is newer. */
  readonly generation: number;
  /**
   * The state from which the log begins. Absent from the record that follows a durable base, so that damage to it is
   * not taken for a torn tail.
   */
  readonly base?: Base;
}

/**
 * A log of records that can begin anew from a base, such as a snapshot, so that it does not grow for ever. It
 * alternates between two files: the old one is emptied only when the new one's base is durable, so one of them is
 * intact after any crash. Records are objects without a field `generation`.
 */
export class CompactedLog<Base, Entry extends object> {
  readonly #files: readonly [RecordLog<Entry | BaseRecord<Base>>, RecordLog<Entry | BaseRecord<Base>>];
  /** The file to which records are appended. */
  #current: 0 | 1 = 0;
  #generation = 0;
  /** True if the other file is empty. */
  #isSettled = true;

  constructor(host: Host, file: string, options?: RecordLogOptions) {
    this.#files = [new RecordLog(host, file, options), new RecordLog(host, `${file}-2`, options)];
  }

  /**
   * Returns the newest base, if there is one, and the records after it, oldest first.
   * @throws DiskError when a record is damaged that is not part of a torn tail
   */
  recover(): { readonly base: Base | undefined; readonly records: readonly Entry[] } {
    const [one, two] = this.#files.map((file) => file.recover());
    const [first, second] = [one ?? [], two ?? []];
    this.#current = generationOf(second[0]) > generationOf(first[0]) ? 1 : 0;
    this.#files[this.#current === 0 ? 1 : 0].clear();
    let base: Base | undefined;
    let records: Entry[] = [];
    for (const record of this.#current === 0 ? first : second) {
      if (!('generation' in record)) records.push(record);
      else if (record.base !== undefined) {
        ({ base, generation: this.#generation } = record);
        records = [];
      }
    }
    return { base, records };
  }

  append(record: Entry): void {
    this.#files[this.#current].append(record);
  }

  /** Begins anew from a base, which replaces everything that was recorded before. */
  compact(base: Base): void {
    this.#generation++;
    const isSettled = this.#isSettled;
    const old = this.#files[this.#current];
    if (isSettled) this.#current = this.#current === 0 ? 1 : 0;
    this.#files[this.#current].append({ generation: this.#generation, base });
    if (!isSettled) return;
    this.#isSettled = false;
    const generation = this.#generation;
    this.sync(() => {
      old.clear();
      this.#files[this.#current].append({ generation });
      this.#isSettled = true;
    });
  }

  /** Calls back when everything recorded so far is durable. */
  sync(done: () => void): void {
    this.#files[this.#current].sync(done);
  }
}

/** Returns the generation of a file, by its first record: 0 if it never had a base, less if it is empty. */
function generationOf(first: object | undefined): number {
  if (first === undefined) return -1;
  return 'generation' in first ? (first.generation as number) : 0;
}
