import { defineWorkload, fc } from 'splitbrain';

/** A workload in which half of the clients write, and the others read at any node. */
export default defineWorkload({
  name: 'writers-and-readers',
  summary: 'clients that only write, and clients that only read',
  operations: ['read', 'write'],
  guarantees: ['monotonic-reads', 'linearizability'],
  step: ({ client, nodeCount, keys }) =>
    fc.record({ key: fc.constantFrom(...keys), node: fc.nat({ max: nodeCount - 1 }) }).map((place) =>
      // A number unlike that of any other write: by it a read is matched with its write.
      client % 2 === 0
        ? { ...place, f: 'write', value: (unique: number) => unique }
        : { ...place, f: 'read' },
    ),
});
