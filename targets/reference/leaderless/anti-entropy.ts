// Anti-entropy with Merkle trees ("Dynamo", section 4.7) makes replicas converge on keys that are never read. A replica
// sends a peer its branch hashes, the peer returns the leaf hashes of the branches that differ, and then the two
// exchange the cells of the leaves that differ.

import type { Body } from 'splitbrain/replica';
import { rotate } from '../parts/cluster.js';
import { formatDot } from '../parts/crdt.js';
import { type Cell, isRegister } from './cell.js';
import type { Context } from './options.js';
import { hashOf, type Quorums } from './ring.js';
import type { Storage } from './storage.js';

/** Number of branches of the tree, and of leaves per branch. */
const FAN_OUT = 16;

type Hashes = readonly number[];
type Cells = Readonly<Record<string, Cell>>;
type KeyedCell = readonly [key: string, cell: Cell];

/** A two-level hash tree. Each leaf covers a range of the ring. */
interface MerkleTree {
  readonly branches: Hashes;
  readonly leaves: readonly Hashes[];
}

function digestOf(key: string, cell: Cell): number {
  if (isRegister(cell)) return hashOf(`${key} ${cell.version.join(' ')}`);
  const dots = cell.siblings.map(formatDot).sort();
  return hashOf(`${key} ${JSON.stringify([Object.entries(cell.seen).sort(), dots])}`);
}

/** Returns the path to the leaf that covers a key. */
export function leafOf(key: string): readonly [branch: number, leaf: number] {
  const hash = hashOf(key);
  return [(hash >>> 28) % FAN_OUT, (hash >>> 24) % FAN_OUT];
}

/** Builds the Merkle tree of a set of cells. */
export function merkleTreeOf(cells: Iterable<KeyedCell>): MerkleTree {
  const leaves = Array.from({ length: FAN_OUT }, () => Array<number>(FAN_OUT).fill(0));
  for (const [key, cell] of cells) {
    const [branch, leaf] = leafOf(key);
    const hashes = leaves[branch] as number[];
    hashes[leaf] = ((hashes[leaf] as number) ^ digestOf(key, cell)) >>> 0;
  }
  return { leaves, branches: leaves.map((hashes) => hashOf(hashes.join(' '))) };
}

/** Synchronizes a replica with each of its peers in turn. */
export class AntiEntropy {
  readonly #context: Context;
  readonly #storage: Storage;
  readonly #quorums: Quorums;
  /** Number of keys sent in truncated batches. It rotates the batches, so that every key is eventually sent. */
  #keysSent = 0;

  constructor(context: Context, storage: Storage, quorums: Quorums, members: () => readonly string[]) {
    this.#context = context;
    this.#storage = storage;
    this.#quorums = quorums;
    if (context.options.antiEntropyMs > 0) this.#scheduleRound(0, members);
  }

  /** Handles an anti-entropy message. Returns false for any other message. */
  receive(peer: string, body: Body): boolean {
    switch (body.type) {
      case 'branches':
        this.#compareBranches(peer, body['branches'] as Hashes);
        return true;
      case 'leaves':
        this.#compareLeaves(peer, body['leaves'] as Readonly<Record<string, Hashes>>);
        return true;
      case 'cells':
        this.#mergeCells(peer, body['cells'] as Cells, body['leaves'] as readonly string[] | undefined);
        return true;
      default:
        return false;
    }
  }

  #scheduleRound(round: number, members: () => readonly string[]): void {
    const { host, options } = this.#context;
    host.after(options.antiEntropyMs, () => {
      const peers = members().filter((node) => node !== host.id);
      const peer = peers[round % peers.length];
      if (peer !== undefined && members().includes(host.id)) {
        host.send(peer, { type: 'branches', branches: merkleTreeOf(this.#sharedWith(peer)).branches });
      }
      this.#scheduleRound(round + 1, members);
    });
  }

  /** Returns the cells that both this node and the peer replicate. */
  #sharedWith(peer: string): KeyedCell[] {
    return [...this.#storage.cells].filter(
      ([key]) => this.#quorums.isReplica(this.#context.host.id, key) && this.#quorums.isReplica(peer, key),
    );
  }

  #compareBranches(peer: string, theirs: Hashes): void {
    const { host, bugs } = this.#context;
    const { branches, leaves } = merkleTreeOf(this.#sharedWith(peer));
    const compared = [...leaves.entries()].slice(0, bugs.has('first-branch') ? 1 : FAN_OUT);
    const differing = compared.filter(([branch]) => branches[branch] !== theirs[branch]);
    if (differing.length > 0) host.send(peer, { type: 'leaves', leaves: Object.fromEntries(differing) });
  }

  #compareLeaves(peer: string, theirs: Readonly<Record<string, Hashes>>): void {
    const { host } = this.#context;
    const { leaves } = merkleTreeOf(this.#sharedWith(peer));
    const differing = Object.entries(theirs).flatMap(([branch, hashes]) =>
      hashes.flatMap((hash, leaf) => (leaves[Number(branch)]?.[leaf] === hash ? [] : [`${branch} ${leaf}`])),
    );
    host.probe?.('anti-entropy found a difference');
    host.send(peer, { type: 'cells', cells: this.#batchOf(peer, differing), leaves: differing });
  }

  /** Returns up to `antiEntropyKeys` cells from these leaves. */
  #batchOf(peer: string, leaves: readonly string[]): Cells {
    const { antiEntropyKeys } = this.#context.options;
    const requested = new Set(leaves);
    const cells = this.#sharedWith(peer).filter(([key]) => requested.has(leafOf(key).join(' ')));
    if (cells.length <= antiEntropyKeys) return Object.fromEntries(cells);
    const first = this.#keysSent % cells.length;
    this.#keysSent += antiEntropyKeys;
    return Object.fromEntries(rotate(cells, first).slice(0, antiEntropyKeys));
  }

  /** Stores the peer's cells. If the peer lists the leaves that differ, responds with the local cells of those leaves. */
  #mergeCells(peer: string, cells: Cells, leaves: readonly string[] | undefined): void {
    const localCells = leaves && this.#batchOf(peer, leaves);
    for (const [key, cell] of Object.entries(cells)) this.#storage.store(key, cell, () => {});
    if (localCells) this.#context.host.send(peer, { type: 'cells', cells: localCells });
  }
}
