import { describe, expect, test } from 'vitest';
import { find, MOST_RUNS } from '../../bench/find-bug.js';
import { targets } from '../../targets/registry.js';
import { findingSeeds } from './finding-seeds.js';

const isNightly = process.env['SPLITBRAIN_NIGHTLY'] !== undefined;

/** Rare bugs that have no entry in `findingSeeds` yet. The search for each takes minutes. */
const NIGHTLY_ONLY: ReadonlySet<string> = new Set(['token-in-memory', 'removed-counts']);

/** Shrinking all bugs to the end takes a quarter of an hour. */
const maxRuns = isNightly ? MOST_RUNS : 20;

const bugs = targets
  .flatMap((target) => target.bugs.map((bug) => [target.name, bug.name] as const))
  .filter(([, bug]) => isNightly || !NIGHTLY_ONLY.has(bug));

describe('a shrunk plan fails with its planted bug, and does not fail without it', () => {
  test.each(bugs)('%s %s', { timeout: 600_000 }, async (target, bug) => {
    const firstSeed = findingSeeds[`${target} ${bug}`] ?? 0;
    const found = await find({ target, bug, campaign: 0, shrinks: true, firstSeed, maxRuns });
    expect(found?.shrunk?.withoutBug).toEqual([]);
  });
});
