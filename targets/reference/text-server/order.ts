import { type Host, RecordLog } from 'splitbrain/replica';
import { type Edit, transformedLists } from '../parts/text-edits.js';
import type { TextServerBug } from './bugs.js';
import type { Ordered, Submission } from './document.js';

/** A node's request about a text: the length of the server's order that it has, and the edits that it submits. */
export interface Question {
  readonly key: string;
  readonly revision: number;
  readonly submission?: Submission | undefined;
}

/** The part of the server's order that a node lacks, after its revision. */
export interface News {
  readonly key: string;
  readonly after: number;
  readonly ordered: readonly Ordered[];
}

/** The order that the server gives to the submissions of all nodes, for each text. */
export class Order {
  readonly #bugs: readonly TextServerBug[];
  readonly #log: RecordLog<Ordered & { readonly key: string }>;
  readonly #texts = new Map<string, Ordered[]>();

  constructor(host: Host, bugs: readonly TextServerBug[]) {
    this.#bugs = bugs;
    this.#log = new RecordLog(host, 'order');
    for (const { key, from, number, edits } of this.#log.recover())
      this.#of(key).push({ from, number, edits });
  }

  /** Takes what a node submits, and calls back with what it lacks of each text, once that is durable. */
  answer(from: string, questions: readonly Question[], done: (news: readonly News[]) => void): void {
    for (const { key, revision, submission } of questions) {
      if (submission) this.#accept(key, from, revision, submission);
    }
    const revisions = new Map(questions.map(({ key, revision }) => [key, revision]));
    // Collected before the fsync, which does not cover entries that are appended while it runs.
    const news: News[] = [];
    this.#texts.forEach((all, key) => {
      const after = revisions.get(key) ?? 0;
      if (all.length > after) news.push({ key, after, ordered: all.slice(after) });
    });
    this.#log.sync(() => done(news));
  }

  #accept(key: string, from: string, revision: number, { number, edits }: Submission): void {
    const all = this.#of(key);
    const isKnown = (all.findLast((one) => one.from === from)?.number ?? 0) >= number;
    if (isKnown && !this.#bugs.includes('accept-twice')) return;
    const others: Edit[] = [];
    for (const one of all.slice(revision)) for (const edit of one.edits) others.push(edit);
    const moved = this.#bugs.includes('skip-transform') ? edits : transformedLists(edits, others)[0];
    all.push({ from, number, edits: moved });
    this.#log.append({ key, from, number, edits: moved });
  }

  #of(key: string): Ordered[] {
    const known = this.#texts.get(key) ?? [];
    this.#texts.set(key, known);
    return known;
  }
}
