import { defineWorkload, fc, z } from 'splitbrain';

/** Passengers book seats at any office. The response names the owner of the seat. */
export default defineWorkload({
  name: 'booking',
  summary: 'passengers who book seats, each at any office',
  operations: ['book'],
  guarantees: ['one-passenger-a-seat'],
  options: z.strictObject({ keys: z.int().min(1).default(300).describe('number of seats') }),
  // 1A to 1F, 2A to 2F, and so on.
  keyNames: (defaults) =>
    defaults.map((_, index) => `${Math.floor(index / 6) + 1}${'ABCDEF'.charAt(index % 6)}`),
  step: ({ nodeCount, keys }) =>
    fc
      .record({ key: fc.constantFrom(...keys), node: fc.nat({ max: nodeCount - 1 }) })
      .map((destination) => ({ ...destination, f: 'book', value: (passenger: number) => passenger })),
});
