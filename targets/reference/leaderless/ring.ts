// Consistent hashing, and the quorums that follow from it ("Dynamo", sections 4.2, 4.3 and 4.6).

import { regionOf, rotate } from '../parts/cluster.js';
import type { Quorum } from '../parts/quorum-call.js';
import type { LeaderlessOptions } from './options.js';

/** Number of tokens per node. With several, the keys of a failed node spread over many other nodes. */
const VIRTUAL_NODES = 16;

/** Returns a 32-bit hash: FNV-1a, followed by a mixing step that separates similar strings. */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}

/** The nodes that are responsible for a key. */
export interface PreferenceList {
  readonly replicas: readonly string[];
  /** All other nodes, in the order in which they substitute for unreachable replicas. */
  readonly fallbacks: readonly string[];
}

/** Assigns each key to the nodes that follow its hash on the ring, and spreads the replicas evenly over regions. */
export class Ring {
  readonly nodes: readonly string[];
  readonly #replicationFactor: number;
  /** The virtual nodes in ring order. Empty if every node stores every key. */
  readonly #tokens: { readonly hash: number; readonly node: string }[] = [];
  readonly #cache = new Map<string, PreferenceList>();
  readonly #allNodes: PreferenceList;

  /**
   * @param replicationFactor number of replicas of each key; 0 for all nodes
   * @param salt for a planted bug: yields a different ring
   */
  constructor(nodes: readonly string[], replicationFactor: number, salt = '') {
    this.nodes = nodes;
    this.#replicationFactor = replicationFactor;
    this.#allNodes = { replicas: nodes, fallbacks: [] };
    if (replicationFactor === 0 || replicationFactor >= nodes.length) return;
    for (const node of nodes) {
      for (let i = 0; i < VIRTUAL_NODES; i++)
        this.#tokens.push({ hash: hashOf(`${salt}${node}#${i}`), node });
    }
    this.#tokens.sort((a, b) => a.hash - b.hash);
  }

  preferenceList(key: string): PreferenceList {
    if (this.#tokens.length === 0) return this.#allNodes;
    let list = this.#cache.get(key);
    if (!list) this.#cache.set(key, (list = this.#walk(hashOf(key))));
    return list;
  }

  #walk(keyHash: number): PreferenceList {
    const first = this.#tokens.findIndex(({ hash }) => hash >= keyHash);
    const fallbacks = [...new Set(rotate(this.#tokens, Math.max(0, first)).map(({ node }) => node))];
    const replicas: string[] = [];
    const replicasNear = (node: string): number =>
      replicas.filter((replica) => regionOf(replica) === regionOf(node)).length;
    while (replicas.length < this.#replicationFactor) {
      const counts = fallbacks.map(replicasNear);
      replicas.push(...fallbacks.splice(counts.indexOf(Math.min(...counts)), 1));
    }
    return { replicas: this.nodes.filter((node) => replicas.includes(node)), fallbacks };
  }
}

/** Chooses the read and write quorums for one coordinator. */
export class Quorums {
  readonly #options: LeaderlessOptions;
  readonly #members: () => readonly string[];
  readonly #region: string;
  readonly #salt: string;
  #ring: Ring | undefined;

  /**
   * @param members returns the current members, as the same array until they change
   * @param salt see `Ring`
   */
  constructor(options: LeaderlessOptions, members: () => readonly string[], region: string, salt = '') {
    this.#options = options;
    this.#members = members;
    this.#region = region;
    this.#salt = salt;
  }

  isReplica(node: string, key: string): boolean {
    return this.preferenceList(key).replicas.includes(node);
  }

  preferenceList(key: string): PreferenceList {
    const members = this.#members();
    if (this.#ring?.nodes !== members)
      this.#ring = new Ring(members, this.#options.replicationFactor, this.#salt);
    return this.#ring.preferenceList(key);
  }

  forRead(key: string, size: number): Quorum {
    if (this.#options.quorums === 'all') return this.forWrite(key, size);
    return {
      nodes: this.preferenceList(key).replicas.filter((node) => regionOf(node) === this.#region),
      size,
    };
  }

  forWrite(key: string, size: number): Quorum {
    const { quorums, handoff } = this.#options;
    const { replicas: nodes, fallbacks } = this.preferenceList(key);
    if (quorums === 'all') return handoff === 'sloppy-quorum' ? { nodes, size, fallbacks } : { nodes, size };
    const regions = quorums === 'local' ? [this.#region] : [...new Set(nodes.map(regionOf))];
    return {
      nodes,
      size,
      groups: regions.map((region) => nodes.filter((node) => regionOf(node) === region)),
    };
  }
}
