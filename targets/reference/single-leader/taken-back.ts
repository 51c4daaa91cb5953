import type { Value } from 'splitbrain';
import { formatLogRecord, type Host, RecordLog } from 'splitbrain/replica';
import type { Entry } from './replicated-log.js';

/**
 * The entries that a node has rolled back, as a former leader does with entries that only it had. They are kept on its
 * disk for the operator.
 */
export class TakenBack {
  readonly #host: Host;
  readonly #log: RecordLog<Entry>;
  #count: number;

  constructor(host: Host) {
    this.#host = host;
    this.#log = new RecordLog(host, 'discarded');
    this.#count = this.#log.recover().flatMap(writesOf).length;
    this.#tell();
  }

  /** Keeps entries, and logs what they wrote. */
  keep(entries: readonly Entry[]): void {
    const [first] = entries;
    if (!first) return;
    const { at, term } = first;
    this.#host.log(`rolling back ${entries.length} entries from index ${at} of term ${term}`);
    for (const entry of entries) {
      this.#log.append(entry);
      for (const write of writesOf(entry)) {
        this.#count++;
        this.#host.log(formatLogRecord('rollback', { ...write, term: entry.term, index: entry.at }));
      }
    }
    this.#tell();
  }

  /** Reports the number of rolled-back writes in all lives of the node, once there are any. */
  #tell(): void {
    if (this.#count > 0) this.#host.metrics?.({ 'rolled-back': this.#count });
  }
}

/**
 * Returns the writes of an entry; for a statement, its argument. Rows without a key are identified by their old value.
 */
export function writesOf({ at, payload }: Entry): readonly { readonly key: string; readonly value: Value }[] {
  switch (payload.kind) {
    case 'no-op':
    case 'members':
      return [];
    case 'rows':
      return payload.changes.map(({ key, row }) => ({ key, value: row }));
    case 'images':
      return payload.images.map((image) => ({
        key: 'key' in image ? image.key : JSON.stringify(image.old),
        value: image.row,
      }));
    case 'pages':
      // The other rows of a page were written by earlier entries.
      return payload.pages
        .flat()
        .filter(({ version }) => version === undefined || version[1] === at)
        .map(({ key, row }) => ({ key, value: row }));
    case 'statement':
      return [{ key: payload.statement.key, value: payload.statement.value }];
  }
}
