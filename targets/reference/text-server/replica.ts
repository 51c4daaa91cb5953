import {
  type Body,
  ErrorCode,
  type Host,
  inReplyTo,
  RecordLog,
  type Replica,
  type StartReplica,
} from 'splitbrain/replica';
import { editsOf } from '../parts/text-edits.js';
import type { TextServerBug } from './bugs.js';
import { Document, type Step } from './document.js';
import { type News, Order, type Question } from './order.js';

/** Pause between two questions to the server, in milliseconds. */
const ASK_MS = 40;

/** Options with which a node is started. */
interface NodeOptions {
  readonly bugs: readonly TextServerBug[];
}

/** Starts a node on which users edit texts. The first node is also the server. */
export const start: StartReplica = (host, options) => new TextNode(host, options as unknown as NodeOptions);

class TextNode implements Replica {
  readonly #host: Host;
  readonly #server: string;
  readonly #order: Order | undefined;
  readonly #log: RecordLog<Step & { readonly key: string }>;
  readonly #documents = new Map<string, Document>();

  constructor(host: Host, { bugs }: NodeOptions) {
    this.#host = host;
    this.#server = host.nodes[0] as string;
    if (host.id === this.#server) this.#order = new Order(host, bugs);
    this.#log = new RecordLog(host, 'steps');
    for (const step of this.#log.recover()) this.#document(step.key).take(step);
    this.#ask();
  }

  receive(from: string, body: Body): void {
    const reply = (answer: Body): void => {
      if (body.msg_id !== undefined) this.#host.send(from, inReplyTo(body, answer));
    };
    const key = body['key'] as string;
    switch (body.type) {
      case 'read':
        reply({ type: 'read_ok', value: this.#documents.get(key)?.text ?? null });
        break;
      case 'inspect':
        reply({
          type: 'inspect_ok',
          value: Object.fromEntries([...this.#documents].map(([one, { text }]) => [one, { value: text }])),
        });
        break;
      case 'type':
      case 'erase':
        this.#edit(key, body, reply);
        break;
      case 'ask':
        this.#order?.answer(from, body['questions'] as readonly Question[], (news) => {
          if (news.length > 0) this.#host.send(from, { type: 'news', news });
        });
        break;
      case 'news':
        for (const news of body['news'] as readonly News[]) this.#hear(news);
        break;
      default:
        reply({
          type: 'error',
          code: ErrorCode.notSupported,
          text: `unknown request ${body.type}; known: read, type, erase, inspect`,
        });
    }
  }

  #document(key: string): Document {
    const known = this.#documents.get(key) ?? new Document(this.#host.id);
    this.#documents.set(key, known);
    return known;
  }

  #take(key: string, step: Step): void {
    this.#document(key).take(step);
    this.#log.append({ key, ...step });
  }

  /** Carries out a user's edit. The user waits only for the disk of this node. */
  #edit(key: string, { type: f, value }: Body, reply: (answer: Body) => void): void {
    // A refused edit must not create the document.
    const text = this.#documents.get(key)?.text ?? '';
    const found = editsOf(text, { f, value, by: this.#host.id });
    if (!found) {
      reply({ type: 'error', code: ErrorCode.keyDoesNotExist, text: 'there is no word to erase' });
      return;
    }
    this.#take(key, { typed: found.edits });
    this.#log.sync(() => reply({ type: `${f}_ok`, value: found.answer }));
  }

  /** Tells the server what this node has and submits, again and again. */
  #ask(): void {
    for (const [key, document] of this.#documents) if (document.isDue) this.#take(key, { submits: true });
    this.#log.sync(() => {
      const questions: Question[] = [];
      this.#documents.forEach(({ revision, sent }, key) =>
        questions.push({ key, revision, submission: sent }),
      );
      this.#host.send(this.#server, { type: 'ask', questions });
      this.#host.after(ASK_MS, () => this.#ask());
    });
  }

  /** Includes what the server has put in order, as far as it is new. */
  #hear({ key, after, ordered }: News): void {
    const { revision } = this.#document(key);
    const news = ordered.slice(revision - after);
    if (after <= revision && news.length > 0) this.#take(key, { ordered: news });
  }
}
