import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Ring } from '../../../../targets/reference/leaderless/ring.js';
import { placeOf } from '../../../../targets/reference/parts/place-of.js';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const keys = Array.from({ length: 2_000 }, (_, index) => `k${index}`);

test('every key has as many homes as there are copies, and all other nodes stand in', () => {
  fc.assert(
    fc.property(fc.string(), fc.integer({ min: 1, max: 5 }), (key, copies) => {
      const { homes, standIns } = new Ring(nodes, copies).placementOf(key);
      expect(homes).toHaveLength(copies);
      expect([...homes, ...standIns].sort()).toEqual(nodes);
    }),
  );
});

test('each node has about the same number of keys', () => {
  const ring = new Ring(nodes, 3);
  for (const node of nodes) {
    const own = keys.filter((key) => ring.placementOf(key).homes.includes(node));
    expect(own.length / keys.length).toBeGreaterThan(0.4);
    expect(own.length / keys.length).toBeLessThan(0.8);
  }
});

test('when a node is added, few keys move, and only to it', () => {
  const [before, after] = [new Ring(nodes, 3), new Ring([...nodes, 'n6'], 3)];
  let moved = 0;
  for (const key of keys) {
    const old = before.placementOf(key).homes;
    const news = after.placementOf(key).homes.filter((home) => !old.includes(home));
    if (news.length > 0) {
      expect(news).toEqual(['n6']);
      moved++;
    }
  }
  expect(moved / keys.length).toBeLessThan(0.75);
});

test('copies are spread over places', () => {
  const ring = new Ring(['eu1', 'eu2', 'eu3', 'us1', 'us2', 'us3'], 4);
  for (const key of keys) {
    const { homes } = ring.placementOf(key);
    expect(homes.filter((home) => placeOf(home) === 'eu')).toHaveLength(2);
  }
});
