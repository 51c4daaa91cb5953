import { describe, expect, test } from 'vitest';
import { stream } from '../../../src/base/random.js';
import { type Legs, missProbability, simulateVisibility } from '../../../src/check/staleness/pbs.js';

const always = (write: number, acknowledgment: number, read: number, response: number): Legs => ({
  write: [write],
  acknowledgment: [acknowledgment],
  read: [read],
  response: [response],
});

/** Returns samples of an exponential distribution. */
function exponential(seed: string, meanMs: number): number[] {
  const { unit } = stream(seed, 'legs');
  return Array.from({ length: 5000 }, () => -Math.log(1 - unit()) * meanMs);
}

describe('probabilistically bounded staleness', () => {
  test.each([
    [{ n: 3, w: 1, r: 1 }, 1, 2 / 3],
    [{ n: 3, w: 1, r: 1 }, 2, 4 / 9],
    [{ n: 3, w: 1, r: 2 }, 1, 1 / 3],
    [{ n: 3, w: 2, r: 1 }, 1, 1 / 3],
    [{ n: 5, w: 2, r: 2 }, 1, 3 / 10],
    [{ n: 3, w: 2, r: 2 }, 1, 0],
    [{ n: 5, w: 3, r: 3 }, 3, 0],
  ])('%o misses the %i latest with probability %d', (quorum, k, expected) => {
    expect(missProbability(quorum, k)).toBeCloseTo(expected, 12);
  });

  test('agrees with sampling random quorums', () => {
    const { unit } = stream('quorums', 'draws');
    const { n, w, r } = { n: 6, w: 2, r: 2 };
    const draw = (count: number): number[] =>
      Array.from({ length: n }, (_, index) => ({ at: index, by: unit() }))
        .sort((a, b) => a.by - b.by)
        .slice(0, count)
        .map(({ at }) => at);
    let misses = 0;
    for (let trial = 0; trial < 20_000; trial++) {
      const written = new Set(draw(w));
      if (!draw(r).some((replica) => written.has(replica))) misses++;
    }
    expect(misses / 20_000).toBeCloseTo(missProbability({ n, w, r }, 1), 1);
  });

  test('overlapping quorums never miss', () => {
    const legs: Legs = {
      write: exponential('w', 20),
      acknowledgment: exponential('a', 2),
      read: exponential('r', 2),
      response: exponential('s', 2),
    };
    const missed = simulateVisibility({ n: 3, w: 2, r: 2 }, legs, stream('1', 'x').unit, 2000);
    expect(missed(0)).toBe(0);
  });

  test('messages with constant latency reach all replicas at the same time', () => {
    expect(simulateVisibility({ n: 3, w: 1, r: 1 }, always(5, 1, 1, 1), () => 0.5, 10)(0)).toBe(0);
  });

  test('slow writes are missed for a while, and less and less often', () => {
    // The replicas differ in half of the trials (n = 2, w = r = 1), and in a quarter of these the slow one responds
    // first.
    const legs: Legs = { ...always(0, 1, 1, 1), write: [0, 100], response: [1, 3] };
    const missed = simulateVisibility({ n: 2, w: 1, r: 1 }, legs, stream('2', 'x').unit, 20_000);
    expect(Math.abs(missed(97) - 1 / 8)).toBeLessThan(0.01);
    expect(missed(98)).toBe(0);
    const times = [0, 20, 50, 90, 97, 98, 120];
    const shares = times.map(missed);
    expect(shares).toEqual([...shares].sort((a, b) => b - a));
  });

  test('slow exponential writes are missed at first, and rarely later', () => {
    const legs: Legs = {
      write: exponential('w', 20),
      acknowledgment: exponential('a', 2),
      read: exponential('r', 2),
      response: exponential('s', 2),
    };
    const missed = simulateVisibility({ n: 3, w: 1, r: 1 }, legs, stream('3', 'x').unit);
    expect(missed(0)).toBeGreaterThan(0.4);
    expect(missed(65)).toBeLessThan(0.05);
    expect(missed(120)).toBeLessThan(0.01);
  });

  test('is the same for the same seed', () => {
    const legs: Legs = { ...always(0, 1, 1, 1), write: exponential('w', 20) };
    const shares = [0, 1].map(() =>
      simulateVisibility({ n: 3, w: 1, r: 1 }, legs, stream('4', 'x').unit, 500)(3),
    );
    expect(shares[0]).toBe(shares[1]);
  });

  test('reports which samples are missing', () => {
    const legs: Legs = { ...always(1, 1, 1, 1), read: [] };
    expect(() => simulateVisibility({ n: 3, w: 1, r: 1 }, legs, () => 0)).toThrow(
      'Expected latency samples for the read leg, but found none.',
    );
  });
});
