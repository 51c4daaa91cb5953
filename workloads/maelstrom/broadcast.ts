import fc from 'fast-check';
import { uniqueValue } from '../unique-value.js';
import { aboutOneObject } from './one-object.js';

/** Clients send messages to single nodes, and every node must have all of them at the end. */
export const broadcast = aboutOneObject({
  name: 'broadcast',
  summary: 'messages told to one node, which all nodes must show in the end (Maelstrom)',
  guarantees: ['eventual-visibility', 'set-full'],
  change: 'broadcast',
  value: fc.constant(uniqueValue),
});
