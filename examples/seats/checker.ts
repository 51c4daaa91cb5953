import { defineChecker, type FoundAnomaly, type Operation } from 'splitbrain';

/** Finds seats that were confirmed to two different passengers. */
export default defineChecker({
  guarantee: 'one-passenger-a-seat',
  summary: 'No seat is sold to two passengers.',
  operations: ['book'],
  what: 'bookings of a seat that was sold before',
  find({ operations }) {
    const sales = new Map<string | undefined, Operation>();
    const anomalies: FoundAnomaly[] = [];
    let checked = 0;
    for (const booking of operations.filter(({ f, type }) => f === 'book' && type === 'ok')) {
      const { key: seat, input: passenger, output: owner, node } = booking;
      const sale = sales.get(seat);
      if (sale) checked++;
      if (owner !== passenger) continue;
      if (!sale) sales.set(seat, booking);
      else {
        anomalies.push({
          kind: 'seat-sold-twice',
          ...(seat !== undefined && { key: seat }),
          operations: [sale, booking],
          text: `Seat ${seat} was sold to passenger ${Number(sale.input)} at ${sale.node}, and to passenger ${Number(passenger)} at ${node}.`,
        });
      }
    }
    return { checked, anomalies };
  },
});
