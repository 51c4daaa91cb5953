import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkers } from '../../src/check/pipeline/registry.js';
import { isolationCheckers } from '../../src/check/transaction/checkers.js';

test('docs/verdicts.md lists each guarantee with its meaning', () => {
  const page = readFileSync(join(import.meta.dirname, '../../docs/verdicts.md'), 'utf8');
  const rows = [...page.matchAll(/^\| `([\w-]+)` +\| (.*?) +\|$/gm)].map(([, name, meaning]) => [
    name,
    meaning,
  ]);
  // A single sentence covers the strong- variants of the isolation levels.
  const variants = isolationCheckers.filter(({ guarantee }) => guarantee.startsWith('strong-'));
  const documented = checkers.filter((checker) => !(variants as readonly unknown[]).includes(checker));
  expect(rows).toEqual(documented.map(({ guarantee, meaning }) => [guarantee, meaning]));
});
