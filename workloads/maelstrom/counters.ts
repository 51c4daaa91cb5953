import fc from 'fast-check';
import { aboutOneObject } from './one-object.js';

/** Clients add to a counter that only grows. */
export const gCounter = aboutOneObject({
  name: 'g-counter',
  summary: 'a counter that only grows, of which all nodes must show the sum in the end (Maelstrom)',
  guarantees: ['eventual-visibility'],
  change: 'add',
  value: fc.integer({ min: 0, max: 4 }),
});

/** Clients add to a counter and subtract from it. */
export const pnCounter = aboutOneObject({
  name: 'pn-counter',
  summary: 'a counter that grows and shrinks, of which all nodes must show the sum in the end (Maelstrom)',
  guarantees: ['eventual-visibility'],
  change: 'add',
  value: fc.integer({ min: -5, max: 4 }),
});
