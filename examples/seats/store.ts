import { defineTarget, ErrorCode, z } from 'splitbrain';

/**
 * Offices that sell seats. The first knows whose each seat is, and the others ask it. One that gets no answer within 100 ms sells
 * by what it knows itself, so as not to send passengers away.
 */
export default defineTarget({
  name: 'box-office',
  summary: 'offices that sell seats, also while they cannot ask the first of them',
  operations: ['book'],
  claims: ['one-passenger-a-seat'],
  options: z.strictObject({
    alone: z.boolean().default(true).describe('whether an office sells while it gets no answer'),
  }),
  start(host, { alone }) {
    const first = host.nodes[0] as string;
    const sold = new Map<unknown, unknown>();
    const waiting = new Map<unknown, (owner: unknown) => void>();

    /** Sells a seat if it is free; returns whose it is. */
    const sell = (seat: unknown, passenger: unknown): unknown => {
      if (!sold.has(seat)) sold.set(seat, passenger);
      return sold.get(seat);
    };

    return {
      receive(from, { type, key: seat, value: passenger, owner, msg_id: id }) {
        const answer = (value: unknown): void => host.send(from, { type: 'book_ok', in_reply_to: id, value });
        if (type === 'book' && (host.id === first || sold.has(seat))) {
          answer(sell(seat, passenger));
        } else if (type === 'book') {
          const late = host.after(100, () => {
            waiting.delete(passenger);
            if (alone) answer(sell(seat, passenger));
            else
              host.send(from, { type: 'error', in_reply_to: id, code: ErrorCode.timeout, text: 'no answer' });
          });
          waiting.set(passenger, (value) => {
            late.cancel();
            answer(value);
          });
          host.send(first, { type: 'ask', key: seat, value: passenger });
        } else if (type === 'ask') {
          host.send(from, { type: 'told', key: seat, value: passenger, owner: sell(seat, passenger) });
        } else if (type === 'told') {
          sold.set(seat, owner);
          waiting.get(passenger)?.(owner);
          waiting.delete(passenger);
        }
      },
    };
  },
});
