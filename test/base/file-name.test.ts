import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  differentFileNamesSchema,
  fileNameFor,
  fileNameSchema,
  whyNoFileName,
} from '../../src/base/file-name.js';
import { hostileNames } from '../hostile-names.js';

describe('a name', () => {
  test.each([
    'n1',
    'eu-west-1.example',
    'single-leader',
    'Zürich',
    'узел 3',
    'lost_write',
    'w=1,r=1',
    'console',
  ])('stays as it is: %s', (name) => {
    expect(fileNameSchema.parse(name)).toBe(name);
    expect(fileNameFor(name)).toBe(name);
  });

  test.each(hostileNames.map((name) => [JSON.stringify(name).slice(0, 40), name]))(
    'that no file can have is refused: %s',
    (_, name) => {
      const { error } = fileNameSchema.safeParse(name);
      expect(error?.issues[0]?.message).toMatch(/cannot be a name: it (is|must) /);
      expect(error?.message.length).toBeLessThan(1_000);
    },
  );
});

test('any text becomes a name', () => {
  const texts = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 300 }),
    fc.string({ unit: 'grapheme', maxLength: 300 }),
    fc
      .array(fc.constantFrom('.', '/', '\\', ' ', 'nul', 'COM1', '\0', ':', 'a', '😀', '\u0301'))
      .map((all) => all.join('')),
    fc.constantFrom(...hostileNames),
  );
  fc.assert(
    fc.property(texts, (text) => {
      expect(whyNoFileName(fileNameFor(text))).toBeUndefined();
    }),
    { numRuns: 1_000 },
  );
});

test('names that share a file somewhere are refused together', () => {
  expect(differentFileNamesSchema.safeParse(['n1', 'n2', 'm1']).success).toBe(true);
  for (const twin of ['n1', 'N1', 'ｎ1']) {
    expect(differentFileNamesSchema.safeParse(['n1', twin]).error?.message).toContain('would share a file');
  }
});
