import fc from 'fast-check';
import { expect, test } from 'vitest';
import { quorumValue } from '../../../../targets/reference/single-leader/progress.js';

test('quorumValue returns the highest value that a quorum has reached', () => {
  const indexes = fc.array(fc.nat({ max: 9 }), { maxLength: 8 });
  fc.assert(
    fc.property(fc.nat({ max: 9 }), indexes, fc.integer({ min: 1, max: 10 }), (leader, matches, count) => {
      const followers = matches.map((matchIndex) => ({ matchIndex, round: 9 - matchIndex }));
      const nth = (all: number[]): number => all.sort((a, b) => b - a)[count - 1] ?? 0;
      expect(quorumValue(count, leader, followers, 'matchIndex')).toBe(nth([leader, ...matches]));
      const rounds = followers.map(({ round }) => round);
      expect(quorumValue(count, leader, followers, 'round')).toBe(nth([leader, ...rounds]));
    }),
  );
});
