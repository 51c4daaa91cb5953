import { defineWorkload, fc } from 'splitbrain';

/** A workload in which half of the clients write, and the others read from any node. */
export default defineWorkload({
  name: 'writers-and-readers',
  summary: 'clients that only write, and clients that only read',
  operations: ['read', 'write'],
  guarantees: ['monotonic-reads', 'linearizability'],
  step: ({ client, nodeCount, keys }) =>
    fc.record({ key: fc.constantFrom(...keys), node: fc.nat({ max: nodeCount - 1 }) }).map((destination) =>
      // A unique value, so that each read identifies the write that it observed.
      client % 2 === 0
        ? { ...destination, f: 'write', value: (unique: number) => unique }
        : { ...destination, f: 'read' },
    ),
});
