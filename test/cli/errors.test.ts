import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { describeError } from '../../src/cli/errors.js';

const errorOf = (path: string): unknown => {
  try {
    return readFileSync(path);
  } catch (error) {
    return error;
  }
};

test('a missing file is reported without the raw system error', () => {
  const text = (path: string): string => describeError(errorOf(path)).text;
  expect(describeError(errorOf('nowhere.json'))).toEqual({
    text: 'File nowhere.json not found.',
    exitCode: 254,
  });
  expect(text('nowhere/history.jsonl')).toBe('Directory nowhere not found.');
});

test('a missing sample file is located in the package', () => {
  const before = process.cwd();
  process.chdir('/');
  try {
    expect(describeError(errorOf('examples/histories/register.jsonl')).text).toMatch(
      /^Directory examples\/histories not found\. The sample included with splitbrain is at \S+\/examples\/histories\/register\.jsonl$/,
    );
  } finally {
    process.chdir(before);
  }
});
