import { expect, test } from 'vitest';
import { numbered } from '../../../src/cluster/simulation/messaging.js';

test('a body that is reused or frozen gets a separate ID for each request', () => {
  const body = { type: 'ping' };
  const first = numbered(body, 1);
  expect([first, numbered(body, 2), first]).toEqual([
    { type: 'ping', msg_id: 1 },
    { type: 'ping', msg_id: 2 },
    { type: 'ping', msg_id: 1 },
  ]);
  expect(numbered(Object.freeze({ type: 'ping' }), 3)).toEqual({ type: 'ping', msg_id: 3 });
});
