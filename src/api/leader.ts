// How a target finds its leader, for redirects and for counting leader changes.

/** What a node knows about the leader: its name or address, `true` if this node leads, and otherwise false or null. */
export type LeaderAnswer = string | boolean | null | undefined;

/**
 * Asks one node for the leader. Every node is asked four times per second. An error counts as no response, and `signal`
 * is aborted after one second.
 */
export type FindLeader<Node> = (
  node: Node,
  call: { readonly signal: AbortSignal },
) => LeaderAnswer | Promise<LeaderAnswer>;
