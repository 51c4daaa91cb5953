import type { FaultPort } from '../../api/cluster.js';
import type { Failover, ServerContext, ServerDefinition } from '../../api/server.js';
import type { KeptNodes } from './kept-nodes.js';
import { JOIN_TIMEOUT_MS, type Joining, untilJoined } from './until-joined.js';
import { within } from './within.js';

/** Maximum milliseconds in which an operator makes a node the leader. */
const PROMOTE_WITHIN_MS = 30_000;

/** Servers whose leader an operator chooses, and his command for it. */
export interface Promotion {
  readonly definition: Joining['definition'];
  readonly promote: NonNullable<ServerDefinition['promote']>;
  readonly nodes: readonly string[];
  /** Returns a node's description, with the addresses at which this machine reaches it. */
  readonly placeOf: (node: string) => ServerContext;
  readonly kept: KeptNodes;
  /** Aborted when the cluster is stopped. */
  readonly signal: AbortSignal;
}

/** Returns the function that carries out the fault `promote`. */
export function promotion({
  definition,
  promote,
  nodes,
  placeOf,
  kept,
  signal,
}: Promotion): NonNullable<FaultPort['promote']> {
  let isFailingOver = false;
  const stopped = new Set<string>();

  /** Ends a failover: nodes that were only stopped come back as they were. */
  const end = async (): Promise<void> => {
    const down = [...stopped];
    stopped.clear();
    try {
      await kept.start(down);
    } finally {
      isFailingOver = false;
    }
  };

  return async (leader) => {
    if (isFailingOver) throw new Error('The other nodes do not follow the last leader yet');
    isFailingOver = true;
    let hasGivenUp = false;
    /** A command that takes too long must not go on to end nodes when nobody waits for it any more. */
    const mayGoOn = (): void => {
      if (hasGivenUp) throw new Error(`The operator has given up to make ${leader} the leader`);
    };
    const ending = (how: 'stop' | 'kill') => async (some: readonly ServerContext[]) => {
      mayGoOn();
      const ids = some.map(({ id }) => id);
      for (const id of ids) stopped.add(id);
      return kept[how](ids);
    };
    const failover: Failover = {
      others: nodes.filter((node) => node !== leader).map(placeOf),
      stop: ending('stop'),
      kill: ending('kill'),
      async rejoin(some) {
        mayGoOn();
        const ids = some.map(({ id }) => id);
        for (const id of ids) stopped.delete(id);
        await kept.empty(ids);
        await Promise.all(ids.map((id) => kept.join(id, [leader])));
        const [late] = await untilJoined({ definition, placeOf, nodes: ids }, signal);
        if (late) throw new Error(`${late.node} ${late.reason}`);
      },
    };
    try {
      const promoted = promote(placeOf(leader), failover);
      const follow = await within(PROMOTE_WITHIN_MS, promoted, `${leader} did not lead`);
      kept.lead(leader);
      return async () => {
        try {
          const limitMs = PROMOTE_WITHIN_MS + (definition.joinTimeoutMs ?? JOIN_TIMEOUT_MS);
          await within(limitMs, Promise.resolve(follow?.()), `The other nodes did not follow ${leader}`);
        } finally {
          hasGivenUp = true;
          await end();
        }
      };
    } catch (error) {
      hasGivenUp = true;
      await end();
      throw error;
    }
  };
}
