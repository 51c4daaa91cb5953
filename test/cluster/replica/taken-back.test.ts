import fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatTakenBack, parseTakenBack } from '../../../src/cluster/replica/taken-back.js';

test('parseTakenBack returns the write that formatTakenBack wrote, also after a partition’s name', () => {
  fc.assert(
    fc.property(fc.string(), fc.jsonValue(), fc.nat(), fc.nat(), (key, json, at, term) => {
      // JSON writes -0 as 0.
      const write = { key, value: JSON.parse(JSON.stringify(json)) as unknown, at, term };
      const line = formatTakenBack(write);
      expect(parseTakenBack(line)).toEqual(write);
      expect(parseTakenBack(`partition 3: ${line}`)).toEqual(write);
    }),
  );
  expect(formatTakenBack({ key: 'x', value: 2, at: 5, term: 1 })).toBe(
    'takes back "x" = 2, place 5 of term 1',
  );
});

test.each(['takes back 2 entries from 5 of term 1 on', 'takes back "x" = , place 5 of term 1', ''])(
  'parseTakenBack returns undefined for another line: %s',
  (line) => {
    expect(parseTakenBack(line)).toBeUndefined();
  },
);
