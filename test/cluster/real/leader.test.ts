import { expect, test } from 'vitest';
import { LeaderTally, resolveNode } from '../../../src/cluster/real/leader.js';
import { nodeAddressOf } from '../../../src/cluster/real/server-clients.js';

const at = (id: string, host: string, client: number, peer: number) =>
  nodeAddressOf(id, { client: { host, port: client }, peer: { host, port: peer } });

const addresses = [
  ...[at('n1', '127.0.0.1', 2001, 2002), at('n2', '127.0.0.1', 2003, 2004)],
  ...[at('n1', '10.0.0.1', 7000, 7001), at('n2', '10.0.0.2', 7000, 7001)],
];

test.each([
  ['n2', 'n2'],
  ['n2:7001', 'n2'],
  ['127.0.0.1:2002', 'n1'],
  ['localhost:2003', 'n2'],
  ['http://10.0.0.2:7000/keys/x', 'n2'],
  ['10.0.0.1', 'n1'],
  ['10.0.0.1:9999', 'n1'],
  ['127.0.0.1', undefined],
  ['elsewhere:7000', undefined],
  ['', undefined],
])('%s resolves to %s', (destination, node) => {
  expect(resolveNode(destination, addresses)).toBe(node);
});

test('a deposed leader that still claims to lead is not elected again', () => {
  const tally = new LeaderTally();
  const after = (action: () => void): string | undefined => (action(), tally.leader);
  expect(after(() => tally.vote('n1', 'n1'))).toBe('n1');
  expect(after(() => tally.vote('n2', 'n2'))).toBe('n2');
  expect(after(() => tally.silence('n1'))).toBe('n2');
  expect(after(() => tally.vote('n1', 'n1'))).toBe('n2');
  expect(after(() => tally.silence('n2'))).toBeUndefined();
  expect(after(() => tally.vote('n2', undefined))).toBe('n1');
});

test('the majority outvotes a node with an outdated view', () => {
  const tally = new LeaderTally();
  for (const voter of ['n2', 'n3']) tally.vote(voter, 'n2');
  tally.vote('n1', 'n1');
  expect(tally.leader).toBe('n2');
});
