import type { History } from '../../../src/history/operation.js';
import { makeHistory } from '../make-history.js';
import type { Txn } from './adya.js';

/** Returns the history that clients record of these transactions. */
export function historyOf(txns: readonly Txn[]): History {
  return makeHistory(
    ...txns.map(({ process, start, end, outcome, ops }) => {
      const input = ops.map(({ f, key, value }) => [f, key, f === 'r' ? null : value]);
      const value = outcome === 'ok' ? ops.map((op) => [op.f, op.key, op.value]) : input;
      return { process, f: 'txn', input, value, invoked: start, ended: end, type: outcome };
    }),
  );
}
