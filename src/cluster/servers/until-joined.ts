import { setTimeout as sleep } from 'node:timers/promises';
import type { UnjoinedNode } from '../../api/cluster.js';
import type { ServerContext, ServerDefinition } from '../../api/server.js';

/** Maximum milliseconds until all nodes have joined, where a server's definition names none. */
export const JOIN_TIMEOUT_MS = 60_000;

/** Milliseconds between two questions whether a node has joined. */
const POLL_MS = 100;

/** Maximum milliseconds that one question may take. */
const ANSWER_WITHIN_MS = 15_000;

/** Nodes that have to find each other, and how to ask them. */
export interface Joining {
  readonly definition: Pick<ServerDefinition, 'joined' | 'joinTimeoutMs'>;
  readonly nodes: readonly string[];
  /** Returns a node's description, with the addresses at which this machine reaches it. */
  readonly placeOf: (node: string) => ServerContext;
}

/**
 * Waits until all nodes work together, or their time is over. Resolves with those that do not, and rejects with the
 * signal's reason.
 */
export async function untilJoined(
  { definition, nodes, placeOf }: Joining,
  signal: AbortSignal,
): Promise<readonly UnjoinedNode[]> {
  const { joined, joinTimeoutMs = JOIN_TIMEOUT_MS } = definition;
  if (!joined) return [];
  const deadline = performance.now() + joinTimeoutMs;
  /** Returns the last error of a node that has not joined, or an empty text if it only said no; undefined if it has. */
  const whyNot = async (node: string): Promise<string | undefined> => {
    const answered = new AbortController();
    const over = AbortSignal.any([signal, answered.signal]);
    // An aborted wait counts as a no, also when nobody waits any longer: a rejection would then end the process.
    const tooLate = sleep(Math.min(ANSWER_WITHIN_MS, joinTimeoutMs), false, { signal: over }).catch(
      () => false,
    );
    try {
      return (await Promise.race([joined(placeOf(node)), tooLate])) ? undefined : '';
    } catch (error) {
      return ` (${(error as Error).message})`;
    } finally {
      answered.abort();
    }
  };
  for (;;) {
    signal.throwIfAborted();
    // All are asked again: one that had joined may be alone once more when the others have chosen another leader.
    const answers = await Promise.all(nodes.map(whyNot));
    const late = nodes.flatMap((node, index) => {
      const error = answers[index];
      if (error === undefined) return [];
      return {
        node,
        reason: `did not work together with the others within ${joinTimeoutMs / 1000} s${error}`,
      };
    });
    if (late.length === 0 || performance.now() > deadline) return late;
    await sleep(POLL_MS);
  }
}
