import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  EventQueue,
  MAX_PASSED,
  type Scheduled,
  STRETCH_NS,
  STRETCHES,
} from '../../../src/cluster/simulation/event-queue.js';

interface Event extends Scheduled<Event> {
  readonly at: number;
  readonly sequence: number;
  action: true | undefined;
}

/** Delays within the present slot, within the timing wheel, and beyond it. Some are equal. */
const delay = fc.oneof(
  fc.nat({ max: 20 }),
  fc.nat({ max: 20 }).map((count) => (count * STRETCH_NS) / 4),
  fc.nat({ max: 6 }).map((count) => (STRETCHES + count - 3) * STRETCH_NS),
);

/** A step with the queue: adds an event after a delay, or a crowd of them within a slot; cancels one, or removes some. */
const step = fc.oneof(
  fc.record({ push: delay.map((one) => [one]) }),
  fc.record({
    push: fc
      .tuple(delay, fc.array(fc.nat({ max: 50 }), { minLength: MAX_PASSED, maxLength: 2 * MAX_PASSED }))
      .map(([first, more]) => more.map((one) => first + one)),
  }),
  fc.record({ callOff: fc.nat({ max: 20 }) }),
  { arbitrary: fc.nat({ max: 30 }).map((count) => ({ pop: count })), weight: 2 },
);

test('the queue returns events by time, then by order of scheduling, and may leave out cancelled ones', () => {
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
        else if ('callOff' in step) {
          const [event] = waiting.splice(step.callOff, 1);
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
