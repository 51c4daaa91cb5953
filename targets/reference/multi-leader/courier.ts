import type { Body, Host, Timer } from 'splitbrain/replica';
import { includes, type VersionVector, type WriteId } from '../parts/version-vector.js';

/** Time after which a message without an answer is repeated; it doubles with each repetition, up to a maximum. */
const RESEND_MS = 50;

/** A message for a neighbour, which answers it with the same `upTo` and with all writes that it has (`received`). */
export interface Batch extends Body {
  readonly upTo: number;
}

/** The state of what a neighbour gets from this node. */
interface Link {
  readonly node: string;
  /** Writes that the neighbour said to have; undefined before its first answer. */
  known: VersionVector | undefined;
  /** The message that is on its way; undefined if there is none. */
  sent: Batch | undefined;
  resend: Timer | undefined;
}

/** Brings news to a node's neighbours: one message at a time to each, again and again until it answers. */
export class Replicator {
  readonly #host: Host;
  #links: readonly Link[] = [];
  readonly #next: (node: string, known: VersionVector | undefined) => Batch | undefined;
  readonly #mostResendMs: number;

  /**
   * @param mostResendMs maximum pause between two attempts, in milliseconds
   * @param next returns the next message for a neighbour, by what it said to have; undefined if it has all. The first
   *   message may do no more than ask
   */
  constructor(
    host: Host,
    mostResendMs: number,
    next: (node: string, known: VersionVector | undefined) => Batch | undefined,
  ) {
    this.#host = host;
    this.#mostResendMs = mostResendMs;
    this.#next = next;
  }

  /** Sends to these neighbours from now on. */
  connect(neighbors: readonly string[]): void {
    for (const link of this.#links) if (!neighbors.includes(link.node)) link.resend?.cancel();
    const kept = this.#links.filter(({ node }) => neighbors.includes(node));
    const added = [...new Set(neighbors)].filter((node) => !this.#linkTo(node));
    this.#links = [
      ...kept,
      ...added.map((node) => ({ node, known: undefined, sent: undefined, resend: undefined })),
    ];
    this.send();
  }

  /** Sends news to all neighbours that are not busy. */
  send(): void {
    for (const link of this.#links) if (!link.sent) this.#sendOn(link);
  }

  /** Handles a neighbour's answer. Returns the message that it answers, or undefined if that is an old one. */
  answer(from: string, { upTo, received }: Body): Batch | undefined {
    const link = this.#linkTo(from);
    const sent = link?.sent;
    if (!link || !sent || sent.upTo !== upTo) return undefined;
    link.resend?.cancel();
    link.known = received as VersionVector;
    link.sent = undefined;
    return sent;
  }

  /** Returns whether all neighbours have said that they have a write. */
  isEverywhere(write: WriteId): boolean {
    return this.#links.every(({ known }) => known !== undefined && includes(known, write));
  }

  #linkTo(node: string): Link | undefined {
    return this.#links.find((link) => link.node === node);
  }

  #sendOn(link: Link): void {
    const batch = this.#next(link.node, link.known);
    if (!batch) return;
    link.sent = batch;
    this.#attempt(link, batch, RESEND_MS);
  }

  #attempt(link: Link, batch: Batch, waitMs: number): void {
    this.#host.send(link.node, batch);
    link.resend = this.#host.after(waitMs, () =>
      this.#attempt(link, batch, Math.min(2 * waitMs, this.#mostResendMs)),
    );
  }
}
