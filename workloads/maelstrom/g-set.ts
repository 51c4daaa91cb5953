import fc from 'fast-check';
import { uniqueValue } from '../unique-value.js';
import { aboutOneObject } from './one-object.js';

/** Clients add to a set that only grows. */
export const gSet = aboutOneObject({
  name: 'g-set',
  summary: 'a set that only grows, and that all nodes must show in the end (Maelstrom)',
  guarantees: ['eventual-visibility', 'set-full'],
  change: 'add',
  value: fc.constant(uniqueValue),
});
