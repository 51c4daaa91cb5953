/** Returns the place of a node, with whose name its own begins: `eu1` is in `eu`. Without places all nodes are in one. */
export const placeOf = (node: string): string => node.replace(/\d+$/, '');
