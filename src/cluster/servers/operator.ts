import type { FaultPort } from '../../api/cluster.js';
import type { ServerContext, ServerDefinition } from '../../api/server.js';
import { type Joins, KeptNodes } from './kept-nodes.js';
import { Membership } from './membership.js';
import { promotion } from './promotion.js';

/** Servers, and the commands with which an operator changes their parts. */
export interface Operated {
  readonly definition: Pick<ServerDefinition, 'promote' | 'members' | 'joined' | 'joinTimeoutMs'>;
  readonly faults: FaultPort;
  /** Returns a node's description, with the addresses at which this machine reaches it. */
  readonly placeOf: (node: string) => ServerContext;
  /** Changed by the operator, so that servers are told of it when they are started. */
  readonly joins: Joins;
  /** Aborted when the cluster is stopped. */
  readonly signal: AbortSignal;
}

/** The person who changes the parts of servers while they run, for the faults `promote` and `members`. */
export interface Operator {
  /** The cluster's faults, with those that he carries out by the target's own commands. */
  readonly faults: FaultPort;
  /** Returns true if he has taken a node away, so that nobody has to wait for it, and its end is no crash. */
  readonly hasTaken: (node: string) => boolean;
}

/** Returns the operator of a cluster of servers. */
export function operatorOf({ definition, faults, placeOf, joins, signal }: Operated): Operator {
  const { nodes } = faults;
  const { promote, members: commands } = definition;
  const kept = new KeptNodes(faults, joins);
  const membership = commands && new Membership({ definition, commands, nodes, placeOf, kept, signal });
  return {
    hasTaken: (node) => kept.has(node),
    faults: {
      ...faults,
      restart: (some) => kept.restart(some),
      ...(promote && { promote: promotion({ definition, promote, nodes, placeOf, kept, signal }) }),
      ...(membership && { changeMembers: (some) => membership.change(some) }),
    },
  };
}
