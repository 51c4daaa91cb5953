import { placeOf } from '../parts/place-of.js';

/** Number of points that each node has on the ring, so that the keys of one that fails go to many others. */
const VIRTUAL_NODES = 16;

/** Returns a 32-bit hash of a text (FNV-1a, with a last step that tells similar texts apart). */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}

/** The nodes that are responsible for a key. */
export interface Placement {
  /** The replicas of the key. */
  readonly homes: readonly string[];
  /** All other nodes, in the order in which they stand in for homes that cannot be reached. */
  readonly standIns: readonly string[];
}

/** Returns the points of all nodes on the ring, in order. */
const pointsOf = (nodes: readonly string[], salt: string): readonly (readonly [at: number, node: string])[] =>
  nodes
    .flatMap((node) =>
      Array.from({ length: VIRTUAL_NODES }, (_, point) => [hashOf(`${salt}${node}#${point}`), node] as const),
    )
    .sort(([a], [b]) => a - b);

/**
 * Says where keys are stored: on the nodes that follow the key's own point on a ring of hashes (DeCandia and others,
 * "Dynamo", SOSP 2007, sections 4.2 and 4.3). Where nodes have places, the copies are spread over these.
 */
export class Ring {
  readonly #nodes: readonly string[];
  readonly #replicationFactor: number;
  /** Points of all nodes on the ring, in order; empty if every node has every key. */
  readonly #points: readonly (readonly [at: number, node: string])[];
  readonly #placements = new Map<string, Placement>();
  readonly #everywhere: Placement;

  /**
   * @param copies number of replicas of each key; 0: every node has every key
   * @param salt for a planted bug: a text with which the ring is another one
   */
  constructor(nodes: readonly string[], replicationFactor: number, salt = '') {
    this.#nodes = nodes;
    this.#replicationFactor = replicationFactor;
    this.#everywhere = { homes: nodes, standIns: [] };
    const isEverywhere = replicationFactor === 0 || replicationFactor >= nodes.length;
    this.#points = isEverywhere ? [] : pointsOf(nodes, salt);
  }

  placementOf(key: string): Placement {
    if (this.#points.length === 0) return this.#everywhere;
    let placement = this.#placements.get(key);
    if (!placement) this.#placements.set(key, (placement = this.#place(key)));
    return placement;
  }

  #place(key: string): Placement {
    const at = hashOf(key);
    // After the last point the ring begins again.
    const first = Math.max(
      0,
      this.#points.findIndex(([point]) => point >= at),
    );
    const around = [...this.#points.slice(first), ...this.#points.slice(0, first)];
    const walk = [...new Set(around.map(([, node]) => node))];
    const homes: string[] = [];
    const inPlaceOf = (node: string): number =>
      homes.filter((home) => placeOf(home) === placeOf(node)).length;
    while (homes.length < this.#replicationFactor) {
      const left = walk.filter((node) => !homes.includes(node));
      const fewest = Math.min(...left.map(inPlaceOf));
      homes.push(left.find((node) => inPlaceOf(node) === fewest) as string);
    }
    return {
      homes: this.#nodes.filter((node) => homes.includes(node)),
      standIns: walk.filter((node) => !homes.includes(node)),
    };
  }
}
