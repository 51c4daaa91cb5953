import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  EventQueue,
  MAX_SCAN,
  type Scheduled,
  SLOT_NS,
  SLOTS,
} from '../../../src/cluster/simulation/event-queue.js';

interface Event extends Scheduled<Event> {
  readonly at: number;
  readonly sequence: number;
  action: true | undefined;
}

/** Delays within the current slot, within the wheel, and beyond it, with some ties. */
const delay = fc.oneof(
  fc.nat({ max: 20 }),
  fc.nat({ max: 20 }).map((count) => (count * SLOT_NS) / 4),
  fc.nat({ max: 6 }).map((count) => (SLOTS + count - 3) * SLOT_NS),
);

/** One step: pushes an event or a burst of them in one slot, cancels one, or pops some. */
const step = fc.oneof(
  fc.record({ push: delay.map((offset) => [offset]) }),
  fc.record({
    push: fc
      .tuple(delay, fc.array(fc.nat({ max: 50 }), { minLength: MAX_SCAN, maxLength: 2 * MAX_SCAN }))
      .map(([first, more]) => more.map((offset) => first + offset)),
  }),
  fc.record({ cancel: fc.nat({ max: 20 }) }),
  { arbitrary: fc.nat({ max: 30 }).map((count) => ({ pop: count })), weight: 2 },
);

test('the queue returns events by time and then by sequence number, and may omit canceled ones', () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
      const queue = new EventQueue<Event>();
      const waiting: Event[] = [];
      let now = 0;
      const pop = (): void => {
        let event = queue.pop();
        while (event && !event.action) event = queue.pop();
        waiting.sort((a, b) => a.at - b.at || a.sequence - b.sequence);
        expect(event).toBe(waiting.shift());
        now = event?.at ?? now;
      };
      let sequence = 0;
      for (const step of steps) {
        if ('pop' in step) for (let left = step.pop; left > 0; left--) pop();
        else if ('cancel' in step) {
          const [event] = waiting.splice(step.cancel, 1);
          if (event) event.action = undefined;
        } else {
          for (const after of step.push) {
            const event: Event = { at: now + after, sequence: sequence++, action: true };
            waiting.push(event);
            queue.push(event);
          }
        }
      }
      while (waiting.length > 0) pop();
      pop();
    }),
    { numRuns: 500 },
  );
});
