import { type ReplicatedTarget, whereCheckable } from 'splitbrain';
import { bugs } from './bugs.js';
import { claims } from './claims.js';
import { connect } from './client.js';
import { options } from './options-schema.js';
import type { TransactionalOptions } from './options.js';
import { start } from './replica.js';

/** A store that executes transactions of several keys, at each level of isolation. */
export const transactional: ReplicatedTarget<TransactionalOptions> = {
  name: 'transactional',
  summary: 'transactions of several keys at each level of isolation, from none to strict serializability',
  options,
  swarmOptions: { pauseMs: [0, 1, 2, 5], pullMs: [5, 20, 100] },
  timeouts: ['requestTimeoutMs'],
  operations: ['txn', 'transfer', 'multi-read', 'inspect'],
  bugs,
  probes: [
    'a transaction gives way to an older one',
    'a transaction that was ready to commit outlives a crash',
    'an incomplete record is cut off after a crash',
  ],
  claims: whereCheckable(claims),
  convergenceBound: ({ pullMs, pauseMs, requestTimeoutMs }) => ({
    withinMs: 1_000 + 4 * pullMs + 20 * pauseMs + 2 * requestTimeoutMs,
    because: `transactions may still be running (pauseMs=${pauseMs}, requestTimeoutMs=${requestTimeoutMs}), and followers pull their commits every ${pullMs} ms`,
  }),
  quorumSize: ({ leaders }, nodeCount) => (leaders === 'all' ? 1 : nodeCount),
  defaults: { workload: 'txn-list-append' },
  start,
  module: new URL('./replica.js', import.meta.url),
  connect,
};
