import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  distinctFileNamesSchema,
  fileNameFor,
  fileNameProblem,
  fileNameSchema,
} from '../../src/base/file-name.js';
import { hostileNames } from '../hostile-names.js';

describe('a file name', () => {
  test.each([
    'n1',
    'eu-west-1.example',
    'single-leader',
    'Zürich',
    'узел 3',
    'lost_write',
    'w=1,r=1',
    'console',
  ])('is accepted unchanged: %s', (name) => {
    expect(fileNameSchema.parse(name)).toBe(name);
    expect(fileNameFor(name)).toBe(name);
  });

  test.each(hostileNames.map((name) => [JSON.stringify(name).slice(0, 40), name]))(
    'is rejected if it is not portable: %s',
    (_, name) => {
      const { error } = fileNameSchema.safeParse(name);
      expect(error?.issues[0]?.message).toMatch(/is not a valid name: it (is|must) /);
      expect(error?.message.length).toBeLessThan(1_000);
    },
  );
});

test('fileNameFor converts any string to a valid name', () => {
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
      expect(fileNameProblem(fileNameFor(text))).toBeUndefined();
    }),
    { numRuns: 1_000 },
  );
});

test('names that collide on a case-insensitive file system are rejected', () => {
  expect(distinctFileNamesSchema.safeParse(['n1', 'n2', 'm1']).success).toBe(true);
  for (const duplicate of ['n1', 'N1', 'ｎ1']) {
    expect(distinctFileNamesSchema.safeParse(['n1', duplicate]).error?.message).toContain(
      'would map to the same file',
    );
  }
});
