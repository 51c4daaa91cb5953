import { type Client, type ClientSession, completionOf, type Value } from 'splitbrain';
import { type Body, isReadStep, type Step } from 'splitbrain/replica';
import type { TransactionalOptions } from './options.js';

/** Procedures that transactions of some workloads call; others only have their steps. */
const procedures: Readonly<Record<string, string>> = { 'write-skew': 'shift', predicate: 'selection' };

/** Makes a client, which sends each operation as one transaction. */
export function connect({ options, nodes, workload }: ClientSession): Client {
  const { reads, leaders } = options as TransactionalOptions;
  const [first = ''] = nodes;
  const onlyReads = (f: string, value: Value): boolean =>
    f === 'multi-read' || (f === 'txn' && (value as unknown as readonly Step[]).every(isReadStep));
  return {
    invoke(operation, ask, done) {
      const { f, value, node } = operation;
      const isAtFollower = reads === 'followers' && onlyReads(f, value);
      const isNear = f === 'inspect' || leaders === 'all' || isAtFollower;
      const request: Body = {
        type: (f === 'txn' && procedures[workload ?? '']) || f,
        value,
        ...(isAtFollower && { at: 'follower' }),
      };
      ask(isNear ? node : first, request, (answer) => done(completionOf(operation, answer)));
    },
  };
}
