import { type Edit, edited, transformedLists } from '../parts/text-edits.js';

/** Edits that a node has sent to the server together. */
export interface Submission {
  /** Counted from 1 on each node, for each text. */
  readonly number: number;
  readonly edits: readonly Edit[];
}

/** Edits to which the server has given a place in its order, as they are there. */
export interface Ordered extends Submission {
  readonly from: string;
}

/** Something that happens to a text on a node. A node that restarts repeats all of it. */
export type Step =
  | { readonly typed: readonly Edit[] }
  /** The edits that wait become the next submission. */
  | { readonly submits: true }
  | { readonly ordered: readonly Ordered[] };

/**
 * A text on a node: what the server has put in order, then what this node has submitted, then what waits. Its users see
 * their own edits at once (Nichols and others, "High-latency, low-bandwidth windowing in the Jupiter collaboration
 * system", UIST 1995).
 */
export class Document {
  readonly #node: string;
  #text = '';
  /** Number of submissions, of all nodes, that the text includes in the server's order. */
  #revision = 0;
  #sent: Submission | undefined;
  #waiting: readonly Edit[] = [];
  #submissions = 0;

  constructor(node: string) {
    this.#node = node;
  }

  get text(): string {
    return this.#text;
  }

  get revision(): number {
    return this.#revision;
  }

  get sent(): Submission | undefined {
    return this.#sent;
  }

  /** True if edits wait that can be submitted now. One submission is under way at a time. */
  get isDue(): boolean {
    return !this.#sent && this.#waiting.length > 0;
  }

  take(step: Step): void {
    if ('typed' in step) {
      this.#text = edited(this.#text, step.typed);
      this.#waiting = [...this.#waiting, ...step.typed];
    } else if ('submits' in step) {
      this.#sent = { number: ++this.#submissions, edits: this.#waiting };
      this.#waiting = [];
    } else for (const ordered of step.ordered) this.#include(ordered);
  }

  #include({ from, edits }: Ordered): void {
    this.#revision++;
    if (from === this.#node) {
      this.#sent = undefined;
      return;
    }
    const [sent, afterSent] = transformedLists(this.#sent?.edits ?? [], edits);
    const [waiting, afterAll] = transformedLists(this.#waiting, afterSent);
    if (this.#sent) this.#sent = { number: this.#sent.number, edits: sent };
    this.#waiting = waiting;
    this.#text = edited(this.#text, afterAll);
  }
}
