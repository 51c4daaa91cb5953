import type { Body, Host } from 'splitbrain/replica';
import type { LeaderlessBug } from './bugs.js';
import type { Cell } from './cell.js';
import { leafOf, type MerkleTree, merkleTreeOf } from './merkle-tree.js';
import type { LeaderlessOptions } from './options.js';
import type { Quorums } from './quorums.js';
import type { Storage } from './storage.js';

type Cells = Readonly<Record<string, Cell>>;

/**
 * Compares what this replica holds with the others, one after the other, and exchanges what differs. So also keys that nobody
 * reads become the same everywhere. The hashes of a tree's branches go there, those of the leaves of different branches come
 * back, and then the keys of different leaves go to and fro.
 */
export class AntiEntropy {
  readonly #host: Host;
  readonly #options: LeaderlessOptions;
  readonly #bugs: ReadonlySet<LeaderlessBug>;
  readonly #storage: Storage;
  readonly #quorums: Quorums;
  readonly #members: () => readonly string[];
  /** Number of comparisons that this node has begun, which chooses the next partner. */
  #turn = 0;
  /** Number of keys that were sent, which chooses the next ones where not all may be sent. */
  #sent = 0;

  constructor(
    host: Host,
    options: LeaderlessOptions,
    bugs: ReadonlySet<LeaderlessBug>,
    storage: Storage,
    quorums: Quorums,
    members: () => readonly string[],
  ) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#storage = storage;
    this.#quorums = quorums;
    this.#members = members;
    if (options.antiEntropyMs > 0) this.#compareLater();
  }

  /** Handles a message if it is about a comparison; otherwise returns false. */
  receive(from: string, body: Body): boolean {
    switch (body.type) {
      case 'branches':
        this.#answerBranches(from, body['branches'] as readonly number[]);
        return true;
      case 'leaves':
        this.#answerLeaves(from, body['leaves'] as Readonly<Record<string, readonly number[]>>);
        return true;
      case 'cells':
        this.#takeIn(from, body['cells'] as Cells, body['leaves'] as readonly string[] | undefined);
        return true;
      default:
        return false;
    }
  }

  #compareLater(): void {
    this.#host.after(this.#options.antiEntropyMs, () => {
      const others = this.#members().filter((node) => node !== this.#host.id);
      const other = others[this.#turn++ % others.length];
      if (other !== undefined && this.#members().includes(this.#host.id)) {
        this.#host.send(other, { type: 'branches', branches: this.#treeWith(other).branches });
      }
      this.#compareLater();
    });
  }

  /** Returns the keys of which this node and another one are both replicas. */
  #sharedWith(other: string): (readonly [key: string, cell: Cell])[] {
    return [...this.#storage.cells].filter(([key]) => {
      const { homes } = this.#quorums.placementOf(key);
      return homes.includes(this.#host.id) && homes.includes(other);
    });
  }

  #treeWith(other: string): MerkleTree {
    return merkleTreeOf(this.#sharedWith(other));
  }

  #answerBranches(from: string, theirs: readonly number[]): void {
    const { branches, leaves } = this.#treeWith(from);
    const different = branches.flatMap((hash, index) =>
      hash === theirs[index] ? [] : [[index, leaves[index] as readonly number[]] as const],
    );
    const said = this.#bugs.has('first-branch') ? different.filter(([at]) => at === 0) : different;
    if (said.length > 0) this.#host.send(from, { type: 'leaves', leaves: Object.fromEntries(said) });
  }

  #answerLeaves(from: string, theirs: Readonly<Record<string, readonly number[]>>): void {
    const { leaves } = this.#treeWith(from);
    const different = Object.entries(theirs).flatMap(([branch, hashes]) =>
      hashes.flatMap((hash, leaf) => (leaves[Number(branch)]?.[leaf] === hash ? [] : [`${branch} ${leaf}`])),
    );
    this.#host.probe?.('two replicas find out that they differ');
    this.#host.send(from, { type: 'cells', cells: this.#cellsOf(from, different), leaves: different });
  }

  /** Returns what this node holds of some leaves, but no more keys than it may send at a time. */
  #cellsOf(other: string, leaves: readonly string[]): Cells {
    const asked = new Set(leaves);
    const cells = this.#sharedWith(other).filter(([key]) => asked.has(leafOf(key).join(' ')));
    const { antiEntropyKeys } = this.#options;
    if (cells.length <= antiEntropyKeys) return Object.fromEntries(cells);
    const first = this.#sent % cells.length;
    this.#sent += antiEntropyKeys;
    return Object.fromEntries([...cells.slice(first), ...cells.slice(0, first)].slice(0, antiEntropyKeys));
  }

  /** Joins another replica's cells with its own. If it says which leaves differ, it gets those of this one too. */
  #takeIn(from: string, cells: Cells, leaves: readonly string[] | undefined): void {
    const own = leaves && this.#cellsOf(from, leaves);
    for (const [key, cell] of Object.entries(cells)) this.#storage.store(key, cell, () => {});
    if (own) this.#host.send(from, { type: 'cells', cells: own });
  }
}
