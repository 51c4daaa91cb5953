import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Ring } from '../../../../targets/reference/leaderless/ring.js';
import { regionOf } from '../../../../targets/reference/parts/cluster.js';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const keys = Array.from({ length: 2_000 }, (_, index) => `k${index}`);

test('each key has n replicas, and all other nodes are its fallback nodes', () => {
  fc.assert(
    fc.property(fc.string(), fc.integer({ min: 1, max: 5 }), (key, replicationFactor) => {
      const { replicas, fallbacks } = new Ring(nodes, replicationFactor).preferenceList(key);
      expect(replicas).toHaveLength(replicationFactor);
      expect([...replicas, ...fallbacks].sort()).toEqual(nodes);
    }),
  );
});

test('each node has about the same number of keys', () => {
  const ring = new Ring(nodes, 3);
  for (const node of nodes) {
    const stored = keys.filter((key) => ring.preferenceList(key).replicas.includes(node));
    expect(stored.length / keys.length).toBeGreaterThan(0.4);
    expect(stored.length / keys.length).toBeLessThan(0.8);
  }
});

test('when a node is added, few keys move, and only to it', () => {
  const [before, after] = [new Ring(nodes, 3), new Ring([...nodes, 'n6'], 3)];
  let moved = 0;
  for (const key of keys) {
    const old = before.preferenceList(key).replicas;
    const added = after.preferenceList(key).replicas.filter((replica) => !old.includes(replica));
    if (added.length > 0) {
      expect(added).toEqual(['n6']);
      moved++;
    }
  }
  expect(moved / keys.length).toBeLessThan(0.75);
});

test('replicas are spread over regions', () => {
  const ring = new Ring(['eu1', 'eu2', 'eu3', 'us1', 'us2', 'us3'], 4);
  for (const key of keys) {
    const { replicas } = ring.preferenceList(key);
    expect(replicas.filter((replica) => regionOf(replica) === 'eu')).toHaveLength(2);
  }
});
