import type { Host, Timer } from '../../src/replica/host.js';
import type { Body } from '../../src/replica/message.js';
import { includes, type VersionVector, type WriteId } from '../parts/version-vector.js';

/** Time after which a message without an answer is repeated; it doubles with each repetition, up to a maximum. */
const RESEND_MS = 50;

/** A message for a neighbour, which answers it with the same `upTo` and with all writes that it has (`received`). */
export interface Parcel extends Body {
  readonly upTo: number;
}

/** The state of what a neighbour gets from this node. */
interface Link {
  readonly node: string;
  /** Writes that the neighbour said to have; undefined before its first answer. */
  known: VersionVector | undefined;
  /** The message that is on its way; undefined if there is none. */
  sent: Parcel | undefined;
  resend: Timer | undefined;
}

/** Brings news to a node's neighbours: one message at a time to each, again and again until it answers. */
export class Courier {
  readonly #host: Host;
  #links: readonly Link[] = [];
  readonly #next: (node: string, known: VersionVector | undefined) => Parcel | undefined;
  readonly #mostResendMs: number;

  /**
   * @param mostResendMs maximum pause between two attempts, in milliseconds
   * @param next returns the next message for a neighbour, by what it said to have; undefined if it has all. The first
   *   message may do no more than ask
   */
  constructor(
    host: Host,
    mostResendMs: number,
    next: (node: string, known: VersionVector | undefined) => Parcel | undefined,
  ) {
    this.#host = host;
    this.#mostResendMs = mostResendMs;
    this.#next = next;
  }

  /** Sends to these neighbours from now on. */
  connect(neighbours: readonly string[]): void {
    for (const link of this.#links) if (!neighbours.includes(link.node)) link.resend?.cancel();
    const kept = this.#links.filter(({ node }) => neighbours.includes(node));
    const added = [...new Set(neighbours)].filter((node) => !this.#linkTo(node));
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
  answer(from: string, { upTo, received }: Body): Parcel | undefined {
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
    const parcel = this.#next(link.node, link.known);
    if (!parcel) return;
    link.sent = parcel;
    this.#attempt(link, parcel, RESEND_MS);
  }

  #attempt(link: Link, parcel: Parcel, waitMs: number): void {
    this.#host.send(link.node, parcel);
    link.resend = this.#host.after(waitMs, () =>
      this.#attempt(link, parcel, Math.min(2 * waitMs, this.#mostResendMs)),
    );
  }
}
