import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, capitalizedActor } from '../../api/explainer.js';
import { groupBy } from '../../base/collections.js';
import { say, strong } from '../../base/sentence.js';
import { isMap, type Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';

/** Time from `from` on and before `to`. */
interface Period {
  readonly from: number;
  readonly to: number;
}

/** An acknowledged booking with its time. */
interface Booking extends Period {
  readonly operation: Operation;
}

/**
 * No two acknowledged bookings of one object overlap: a room is not promised twice for the same time, nor a name to two
 * users.
 *
 *     p1  ├─ book room 9–11 ─┤
 *     p2     ├─ book room 10–12 ─┤
 *
 * A `book` takes `{"from": …, "to": …}`, the end not included, where both are numbers or ISO dates; or nothing, for the
 * whole object. A booking that returns `false` was refused. One with other values makes the result unknown.
 */
export const noDoubleBooking = defineChecker({
  guarantee: 'no-double-booking',
  title: 'No double booking',
  meaning: 'Nothing is promised to two clients for the same time.',
  operations: ['book', 'read'],
  dataTypes: ['bookings'],
  what: 'acknowledged bookings after others of the same object',
  find({ operations }): Findings {
    const granted = operations.filter(
      ({ f, type, output }) => f === 'book' && type === 'ok' && output !== false,
    );
    const unchecked = granted.filter(({ input }) => !periodOf(input)).length;
    const bookings = granted.flatMap((operation): Booking[] => {
      const period = periodOf(operation.input);
      return period && period.from < period.to ? [{ operation, ...period }] : [];
    });
    const all = [...groupBy(bookings, ({ operation }) => operation.key).values()];
    return {
      anomalies: all.flatMap(overlaps),
      checked: all.reduce((sum, { length }) => sum + length - 1, 0),
      ...(unchecked > 0 && {
        why: `${unchecked} of the bookings could not be compared, because "from" and "to" must be numbers or ISO dates.`,
      }),
    };
  },
  anomalies: {
    /** Two acknowledged bookings of one object overlap. */
    'double-booking': {
      object: 'the object',
      headline: (key) => `${key} booked twice`,
      explain(explainer) {
        const [first, second] = explainer.operations;
        if (!first || !second) return undefined;
        const time = ({ input }: Operation) => (input === null ? [] : say` for ${explainer.value(input)}`);
        return {
          sentence: say`${capitalizedActor(first)} booked ${explainer.key}${time(first)}, acknowledged at ${explainer.at(first.completedAt)}, and so did ${actorName(second)}${time(second)}, acknowledged at ${explainer.at(second.completedAt)}: ${strong('both believe that they have it.')}`,
        };
      },
    },
  },
});

/** Returns the time that a booking asks for; undefined if it cannot be compared with others. */
function periodOf(input: Value): Period | undefined {
  if (!isMap(input)) return { from: -Infinity, to: Infinity };
  const from = timeOf(input['from']);
  const to = timeOf(input['to']);
  return from === undefined || to === undefined ? undefined : { from, to };
}

function timeOf(value: Value | undefined): number | undefined {
  if (typeof value === 'number') return value;
  const isDate = typeof value === 'string' && /^\d{4}-\d\d-\d\d/.test(value);
  const time = isDate ? Date.parse(value) : Number.NaN;
  return Number.isNaN(time) ? undefined : time;
}

/** Returns each booking that overlaps an earlier one of another client, with the one of those that ends last. */
function overlaps(bookings: readonly Booking[]): Anomaly[] {
  const anomalies: Anomaly[] = [];
  /** The booking that ends last, and the one that does so among those of all other clients. */
  let last: Booking | undefined;
  let beside: Booking | undefined;
  const inOrder = [...bookings].sort((a, b) => a.from - b.from || a.operation.index - b.operation.index);
  for (const booking of inOrder) {
    const isOwn = last?.operation.process === booking.operation.process;
    const other = isOwn ? beside : last;
    if (other && booking.from < other.to) anomalies.push(doubleBooking(other.operation, booking.operation));
    if (!last || booking.to > last.to) {
      if (!isOwn) beside = last;
      last = booking;
    } else if (!isOwn && (!beside || booking.to > beside.to)) beside = booking;
  }
  return anomalies;
}

function doubleBooking(one: Operation, other: Operation): Anomaly {
  const [first, second] = one.completedIndex < other.completedIndex ? [one, other] : [other, one];
  return new Witness().add(first, second).anomaly({
    kind: 'double-booking',
    guarantee: 'no-double-booking',
    ...(first.key !== undefined && { key: first.key }),
    facts: {},
  });
}
