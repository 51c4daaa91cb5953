import type { Cluster, RequestResult } from '../../../../src/api/cluster.js';
import type { Body } from '../../../../src/api/message.js';

/** The test replica in fixtures/scribe.mjs. */
export const scribe = {
  name: 'scribe',
  module: new URL('../../replica/fixtures/scribe.mjs', import.meta.url),
};

/** Sends a client request and resolves with its result. */
export function send(cluster: Cluster, node: string, body: Body, timeoutMs = 2_000): Promise<RequestResult> {
  return new Promise((resolve) => cluster.request('c1', node, body, timeoutMs, resolve));
}

/** Sends a client request and resolves with the response. Rejects if there is none. */
export async function bodyOf(cluster: Cluster, node: string, body: Body): Promise<Body> {
  const result = await send(cluster, node, body);
  if (result.kind !== 'reply') throw new Error(`${node}: ${result.kind} for ${JSON.stringify(body)}`);
  return result.body;
}

/** Resolves once a node gets a response from another. It retries, because messages to a restarted node may be lost. */
export async function untilReachable(cluster: Cluster, node: string, other: string): Promise<void> {
  const deadline = performance.now() + 1_500;
  for (;;) {
    const result = await send(cluster, node, { type: 'ask', node: other }, 250);
    if (result.kind === 'reply') return;
    if (performance.now() > deadline) throw new Error(`${node} still cannot reach ${other}: ${result.kind}`);
  }
}
