import { expect, test } from 'vitest';
import { dropRules, queueRules } from '../../../../../src/cluster/runtime/docker/agent/network.js';
import type { Drops } from '../../../../../src/cluster/network/packet-filter.js';

const statements = (drops: Drops): string[] => dropRules(drops).trimEnd().split('\n');

test('dropRules returns an idempotent script with one statement per line', () => {
  expect(statements({ sources: ['10.0.0.2', '10.0.0.3'], lossy: [] })).toEqual([
    'add table inet splitbrain',
    'add set inet splitbrain cut { type ipv4_addr; }',
    'add chain inet splitbrain input { type filter hook input priority -300; policy accept; }',
    'add chain inet splitbrain output { type filter hook output priority -300; policy accept; }',
    'flush chain inet splitbrain input',
    'flush chain inet splitbrain output',
    'add rule inet splitbrain input ip saddr @cut drop',
    'flush set inet splitbrain cut',
    'add element inet splitbrain cut { 10.0.0.2, 10.0.0.3 }',
  ]);
});

test('dropRules omits an empty element list, which nft rejects', () => {
  expect(statements({ sources: [], lossy: [] }).at(-1)).toBe('flush set inet splitbrain cut');
});

test("dropRules drops a fraction of a peer's packets, and treats all other addresses as clients", () => {
  const clients = { ports: [7000, 7001], peers: ['10.0.0.1', '10.0.0.2'], requests: true, responses: true };
  const rules = statements({ sources: [], lossy: [['10.0.0.2', 0.25]], clients });
  expect(rules).toContain(
    'add rule inet splitbrain input ip saddr 10.0.0.2 numgen random mod 1000 <= 249 drop',
  );
  expect(rules).toContain(
    'add rule inet splitbrain input tcp dport { 7000, 7001 } ip saddr != { 10.0.0.1, 10.0.0.2 } drop',
  );
  expect(rules).toContain(
    'add rule inet splitbrain output tcp sport { 7000, 7001 } ip daddr != { 10.0.0.1, 10.0.0.2 } drop',
  );
});

test('queueRules replaces the existing rules with one per source', () => {
  expect(queueRules(['10.0.0.2', '10.0.0.3']).split('\n')).toEqual([
    '*filter',
    '-F INPUT',
    '-A INPUT -s 10.0.0.2 -j NFQUEUE --queue-num 0 --queue-bypass',
    '-A INPUT -s 10.0.0.3 -j NFQUEUE --queue-num 0 --queue-bypass',
    'COMMIT',
    '',
  ]);
  expect(queueRules([])).toBe('*filter\n-F INPUT\nCOMMIT\n');
});
