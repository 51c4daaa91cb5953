import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { shellQuote } from '../../src/base/escape.js';

test.each([
  ['SL9b-late', 'SL9b-late'],
  ["RL1'-seeded", `"RL1'-seeded"`],
  ['two words', `'two words'`],
  [`it's "$HOME"`, `'it'\\''s "$HOME"'`],
  ['', `''`],
])('%j is quoted as %s', (word, quoted) => {
  expect(shellQuote(word)).toBe(quoted);
});

test('quoted arguments round-trip through a shell', () => {
  const word = fc.string({ unit: fc.constantFrom(...`a1 '"$\`\\!*;&|<>()#~\n-`) });
  fc.assert(
    fc.property(fc.array(word, { minLength: 20, maxLength: 40 }), (words) => {
      const read = execFileSync('sh', ['-c', `printf '%s\\0' ${words.map(shellQuote).join(' ')}`], {
        encoding: 'utf8',
      });
      expect(read).toBe(words.map((word) => `${word}\0`).join(''));
    }),
    { numRuns: 20 },
  );
});
