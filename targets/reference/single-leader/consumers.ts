import type { Host } from 'splitbrain/replica';
import type { SingleLeaderOptions } from './options.js';

/** Returns the number of nodes that are replicas; the others are consumers of their changes. */
export function replicaCount({ consumers }: Pick<SingleLeaderOptions, 'consumers'>, n: number): number {
  return n - consumers;
}

/** Returns the host of a replica that knows only these nodes. */
export function hostAmong(host: Host, nodes: readonly string[]): Host {
  return {
    id: host.id,
    nodes,
    clock: host.clock,
    disk: host.disk,
    after: (delayMs, action) => host.after(delayMs, action),
    send: (to, body) => host.send(to, body),
    random: () => host.random(),
    log: (text) => host.log(text),
    ...(host.metrics && { metrics: (standing) => host.metrics?.(standing) }),
    ...(host.record && { record: (arrival) => host.record?.(arrival) }),
    ...(host.probe && { probe: (name) => host.probe?.(name) }),
  };
}
