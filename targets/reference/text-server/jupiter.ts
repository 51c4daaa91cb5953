// The two halves of the Jupiter protocol. The field names of `Submission`, `Revision` and `Event` are part of the on-disk
// format.

import { RecordLog } from 'splitbrain/replica';
import type { ReplicaContext } from '../parts/replica-context.js';
import { applyEdits, type Edit, transform } from '../parts/text-edits.js';
import type { TextServerBug } from './bugs.js';

/** The environment of a node. The text server has no options. */
export type Context = ReplicaContext<unknown, TextServerBug>;

/** A batch of edits that an editor sends to the server. */
interface Submission {
  /** Sequence number per editor and document, starting at 1. */
  readonly number: number;
  readonly edits: readonly Edit[];
}

/** A submission that the server has transformed and added to a document's history. */
interface Revision extends Submission {
  readonly from: string;
}

/** A change to an editor's state. An editor replays its events after a restart. */
export type Event =
  | { readonly typed: readonly Edit[] }
  /** The buffered edits become the next submission. */
  | { readonly submits: true }
  | { readonly ordered: readonly Revision[] };

/** An editor's request for one document: the number of revisions that it has, and its submission in flight. */
export interface SyncRequest {
  readonly key: string;
  readonly revision: number;
  readonly submission?: Submission | undefined;
}

/** The revisions of a document that follow the first `after`. */
export interface Update {
  readonly key: string;
  readonly after: number;
  readonly revisions: readonly Revision[];
}

/** An editor's copy of a document: the server's revisions, then the submission in flight, then the buffered edits. */
export class Document {
  text = '';
  /** Number of the server's revisions that the text includes. */
  revision = 0;
  inFlight: Submission | undefined;
  readonly #node: string;
  #buffer: readonly Edit[] = [];
  #submissionCount = 0;

  constructor(node: string) {
    this.#node = node;
  }

  get canSubmit(): boolean {
    return !this.inFlight && this.#buffer.length > 0;
  }

  apply(event: Event): void {
    if ('typed' in event) {
      this.text = applyEdits(this.text, event.typed);
      this.#buffer = [...this.#buffer, ...event.typed];
    } else if ('submits' in event) {
      this.inFlight = { number: ++this.#submissionCount, edits: this.#buffer };
      this.#buffer = [];
    } else for (const revision of event.ordered) this.#applyRevision(revision);
  }

  #applyRevision({ from, edits }: Revision): void {
    this.revision++;
    if (from === this.#node) {
      this.inFlight = undefined;
      return;
    }
    const [inFlight, afterInFlight] = transform(this.inFlight?.edits ?? [], edits);
    const [buffer, afterBuffer] = transform(this.#buffer, afterInFlight);
    if (this.inFlight) this.inFlight = { number: this.inFlight.number, edits: inFlight };
    this.#buffer = buffer;
    this.text = applyEdits(this.text, afterBuffer);
  }
}

/** The server. It puts the submissions for each document in a total order. */
export class Sequencer {
  readonly #context: Context;
  readonly #log: RecordLog<Revision & { readonly key: string }>;
  readonly #histories = new Map<string, Revision[]>();

  constructor(context: Context) {
    this.#context = context;
    this.#log = new RecordLog(context.host, 'order');
    for (const { key, ...revision } of this.#log.recover()) this.#historyOf(key).push(revision);
  }

  /** Accepts an editor's submissions, and calls back with the revisions that it lacks, once they are durable. */
  sync(from: string, requests: readonly SyncRequest[], done: (updates: readonly Update[]) => void): void {
    for (const request of requests) this.#accept(from, request);
    const known = new Map(requests.map(({ key, revision }) => [key, revision]));
    // Collected before the fsync, which does not cover revisions that are appended while it runs.
    const updates: Update[] = [];
    this.#histories.forEach((history, key) => {
      const after = known.get(key) ?? 0;
      if (history.length > after) updates.push({ key, after, revisions: history.slice(after) });
    });
    this.#log.sync(() => done(updates));
  }

  #accept(from: string, { key, revision, submission }: SyncRequest): void {
    if (!submission) return;
    const { bugs } = this.#context;
    const { number } = submission;
    const history = this.#historyOf(key);
    const isDuplicate = (history.findLast((earlier) => earlier.from === from)?.number ?? 0) >= number;
    if (isDuplicate && !bugs.has('accept-twice')) return;
    const concurrent: Edit[] = [];
    for (const missed of history.slice(revision)) for (const edit of missed.edits) concurrent.push(edit);
    const edits = bugs.has('skip-transform') ? submission.edits : transform(submission.edits, concurrent)[0];
    history.push({ from, number, edits });
    this.#log.append({ key, from, number, edits });
  }

  #historyOf(key: string): Revision[] {
    const history = this.#histories.get(key) ?? [];
    this.#histories.set(key, history);
    return history;
  }
}
