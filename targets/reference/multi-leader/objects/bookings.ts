import { ErrorCode } from 'splitbrain/replica';
import { compareWrites, isAmong, type Write } from '../write.js';
import { type KindContext, type ObjectKind, refusal } from './object-kind.js';

/** A time for which a room is taken, from its beginning up to its end; null if it is taken for ever, like a name. */
type Booking = { readonly from: number; readonly to: number } | null;

const bookingOf = ({ value }: Write): Booking => value as Booking;

/**
 * The bookings of a room. A leader refuses those that overlap one that it knows. No two writes have the same time and
 * room as their key, so nothing notices when two leaders book a room at once.
 */
export const bookings = ({ bugs }: KindContext): ObjectKind => ({
  changes: ['book'],
  prepare(held, _f, value) {
    const isTaken = held.some((write) => overlap(bookingOf(write), value as Booking));
    if (isTaken && !bugs.has('skip-booking-check')) {
      return refusal(ErrorCode.keyAlreadyExists, 'it is taken');
    }
    return { value };
  },
  take: (held, write) => (isAmong(held, write) ? held : [...held, write].sort(compareWrites)),
  value: (held) => held.map(bookingOf),
});

const overlap = (one: Booking, other: Booking): boolean =>
  !one || !other || (one.from < other.to && other.from < one.to);
