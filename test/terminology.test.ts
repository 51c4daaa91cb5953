// Keeps retired words out of the project. Each was once used in place of a standard term of the field.

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '..');

/** Retired words as regular expressions, each with the term to use instead. */
const retired: Readonly<Record<string, string>> = {
  'tangles?': 'strongly connected component',
  'in a circle': 'in a cycle',
  'stand[- ]?ins?': 'fallback node',
  'mend(s|ed|ing)?': 'heal',
  'knobs?': 'workload option',
  'standstills?|stood still': 'stall',
  'couriers?': 'replicator',
  'parcels?': 'batch',
  'sightings?': 'reproduction',
  anew: 'again, or from scratch',
  patience: 'timeout, or search budget',
  'so many': 'this many',
  'taken[- ]?back': 'rolled back',
  'call(ed)? off': 'cancel',
  'judg(e|es|ed|ing|e?ments?)': 'check, result',
  'chances to fail': 'evidence, or what was counted',
  'usual settings': 'defaults',
  'catalogues?|colou(?=r)\\w+|behaviours?|neighbours?|centres?|modelled': 'the American spelling',
};

/** Files that must name the old terms, and files that are generated from others. */
const exempt = /terminology|^CHANGELOG\.md$|package-lock\.json$|\.(png|gz|bincode)$/;

const lines = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], { cwd: root })
  .toString()
  .split('\n')
  .filter((file) => file !== '' && !exempt.test(file) && existsSync(join(root, file)))
  .flatMap((file) =>
    // Line 0 is the name of the file.
    [file, ...readFileSync(join(root, file), 'utf8').split('\n')].map((text, number) => ({
      file,
      number,
      text,
    })),
  );

/** Splits identifiers into words, so that `judgeRun` and `MAX_PATIENCE` are found too. */
const words = lines.map(({ text }) => text.replace(/(?<=[a-z])(?=[A-Z])|_/g, ' '));

const locationsOf = (matches: (index: number) => boolean): string[] =>
  lines.filter((_, index) => matches(index)).map(({ file, number }) => `${file}:${number}`);

test.each(Object.entries(retired))('%s is retired in favor of: %s', (pattern) => {
  const word = new RegExp(`\\b(${pattern})\\b`, 'i');
  expect(locationsOf((index) => word.test(words[index] ?? ''))).toEqual([]);
});

test('MOST_ and --places are retired in favor of MAX_ and --regions', () => {
  expect(locationsOf((index) => /\bMOST_[A-Z]|--places\b/.test(lines[index]?.text ?? ''))).toEqual([]);
});
