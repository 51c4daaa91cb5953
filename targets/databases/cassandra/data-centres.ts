import type { CassandraOptions } from './options.js';

/** Returns the number of nodes in each data centre. The first half of them is in the first one. */
export function dataCenterSizes(
  nodeCount: number,
  { dataCenters }: Pick<CassandraOptions, 'dataCenters'>,
): readonly number[] {
  const first = Math.ceil(nodeCount / dataCenters);
  return first < nodeCount ? [first, nodeCount - first] : [nodeCount];
}

/** Returns the name of a data centre, such as `dc1` for the first one. */
export const dataCenterName = (index: number): string => `dc${index + 1}`;
