import { placeOf } from '../parts/place-of.js';
import { copiesOn, type LeaderlessOptions } from './options.js';

/**
 * Returns why the store cannot run with these options on these nodes, as a sentence; undefined if it can.
 * @param orders requests of an operator that the run will make
 */
export function refusal(
  options: LeaderlessOptions,
  nodes: readonly string[],
  orders: readonly string[],
): string | undefined {
  const { w, r, quorums } = options;
  const replicationFactor = copiesOn(options, nodes.length);
  if (replicationFactor < nodes.length && orders.includes('members')) {
    return 'Members change only where every node has every key: leave out the option replicationFactor, or the fault members.';
  }
  if (quorums === 'all') return undefined;
  const regions = [...new Set(nodes.map(placeOf))];
  if (regions.length < 2) {
    return `With quorums=${quorums} the nodes need places: add --regions eu=3,us=3, for example.`;
  }
  for (const place of regions) {
    const inPlace = nodes.filter((node) => placeOf(node) === place).length;
    // Copies are spread evenly, unless every node has one.
    const replicas =
      replicationFactor === nodes.length
        ? inPlace
        : Math.min(inPlace, Math.floor(replicationFactor / regions.length));
    for (const [name, size] of Object.entries({ w, r })) {
      if (size > replicas) {
        return `With quorums=${quorums} ${name} counts replicas in one place. It is ${size}, but a key has only ${replicas} in ${place}.`;
      }
    }
  }
  return undefined;
}
