import { defineTarget, ErrorCode, z } from 'splitbrain';

/**
 * Box offices that sell seats. The first office owns the seat map, and the others forward bookings to it. An office that
 * gets no response within 100 ms sells from its local state rather than turn the passenger away.
 */
export default defineTarget({
  name: 'box-office',
  summary: 'box offices that keep selling seats while they are partitioned from the first office',
  operations: ['book'],
  claims: ['one-passenger-a-seat'],
  options: z.strictObject({
    alone: z
      .boolean()
      .default(true)
      .describe('whether an office sells seats while the first office is unreachable'),
  }),
  start(host, { alone }) {
    const first = host.nodes[0] as string;
    const sold = new Map<unknown, unknown>();
    const waiting = new Map<unknown, (owner: unknown) => void>();

    /** Sells a seat if it is free, and returns its owner. */
    const sell = (seat: unknown, passenger: unknown): unknown => {
      if (!sold.has(seat)) sold.set(seat, passenger);
      return sold.get(seat);
    };

    return {
      receive(from, { type, key: seat, value: passenger, owner, msg_id: id }) {
        const respond = (value: unknown): void =>
          host.send(from, { type: 'book_ok', in_reply_to: id, value });
        if (type === 'book' && (host.id === first || sold.has(seat))) {
          respond(sell(seat, passenger));
        } else if (type === 'book') {
          const timeout = host.after(100, () => {
            waiting.delete(passenger);
            if (alone) respond(sell(seat, passenger));
            else
              host.send(from, {
                type: 'error',
                in_reply_to: id,
                code: ErrorCode.timeout,
                text: 'no response',
              });
          });
          waiting.set(passenger, (value) => {
            timeout.cancel();
            respond(value);
          });
          host.send(first, { type: 'forward', key: seat, value: passenger });
        } else if (type === 'forward') {
          host.send(from, { type: 'forward_ok', key: seat, value: passenger, owner: sell(seat, passenger) });
        } else if (type === 'forward_ok') {
          sold.set(seat, owner);
          waiting.get(passenger)?.(owner);
          waiting.delete(passenger);
        }
      },
    };
  },
});
