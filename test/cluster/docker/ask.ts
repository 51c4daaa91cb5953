import type { Cluster, RequestResult } from '../../../src/api/cluster.js';
import type { Body } from '../../../src/api/message.js';

/**
 * A small replica that answers requests, writes to its disk, returns its clocks, and sends questions to other nodes.
 */
export const scribe = {
  name: 'scribe',
  module: new URL('../replica/fixtures/scribe.mjs', import.meta.url),
};

/** Sends a client's request, and resolves with its result. */
export function ask(cluster: Cluster, node: string, body: Body, timeoutMs = 2_000): Promise<RequestResult> {
  return new Promise((resolve) => cluster.request('c1', node, body, timeoutMs, resolve));
}

/** Sends a client's request, and resolves with the answer. Rejects if none comes. */
export async function bodyOf(cluster: Cluster, node: string, body: Body): Promise<Body> {
  const result = await ask(cluster, node, body);
  if (result.kind !== 'reply') throw new Error(`${node} says ${result.kind} to ${JSON.stringify(body)}`);
  return result.body;
}

/**
 * Resolves when a node gets an answer from another one. Repeats the question, because messages to a restarted node may
 * be lost.
 */
export async function untilHeard(cluster: Cluster, node: string, other: string): Promise<void> {
  const deadline = performance.now() + 1_500;
  for (;;) {
    const result = await ask(cluster, node, { type: 'ask', node: other }, 250);
    if (result.kind === 'reply') return;
    if (performance.now() > deadline) throw new Error(`${node} still does not hear ${other}: ${result.kind}`);
  }
}
