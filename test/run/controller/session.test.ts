import { describe, expect, test } from 'vitest';
import { QUORUM_READERS } from '../../../src/history/event.js';
import { clientOf, firstFinalProcess } from '../../../src/run/controller/session.js';

const plan = {
  nodes: ['n1', 'n2', 'n3'],
  clients: [0, 1].map(() => ({
    operations: [1, 2, 3].map((atMs) => ({ atMs, node: 'n1', f: 'read', value: null })),
  })),
};

describe('a process belongs to the client of its first process', () => {
  test.each([
    ['itself', 1, 'c1'],
    ['one whose process was retired', 5, 'c1'],
    ['the final reader at a node', firstFinalProcess(plan) + 2, `c${firstFinalProcess(plan) + 2}`],
    [
      'a final reader whose process was retired',
      firstFinalProcess(plan) + 5,
      `c${firstFinalProcess(plan) + 2}`,
    ],
    ['a quorum reader', QUORUM_READERS + 1, `c${QUORUM_READERS + 1}`],
    ['a quorum reader whose process was retired', QUORUM_READERS + 7, `c${QUORUM_READERS + 1}`],
  ])('%s', (_, process, name) => {
    expect(clientOf(process, plan)).toBe(name);
  });
});

test('no workload client can reach the process numbers of the final phase by retiring', () => {
  expect(firstFinalProcess(plan)).toBe(8);
});
