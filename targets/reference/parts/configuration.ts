/** The members from some entry of the log on. */
export interface Configuration {
  /** Names of the members, in the cluster's order. */
  readonly members: readonly string[];
  /** Number of the operator's order that led to it; orders with a lower number are out of date. */
  readonly order: number;
}

/** A configuration together with the entry of the log that holds it. */
export interface PlacedConfiguration extends Configuration {
  /** Index of the entry. */
  readonly at: number;
}

/** Returns the members at the start: all nodes except the spares, which are the last nodes. */
export function firstMembers(
  nodes: readonly string[],
  { spares = 0 }: { readonly spares?: number },
): readonly string[] {
  return nodes.slice(0, nodes.length - spares);
}
