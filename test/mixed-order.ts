import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Test files that mostly wait for containers, servers or real-time events. */
const waits =
  /\/test\/(?:cluster\/(?!simulation)|experiments\/docker|cli\/torture-clusters|examples\/(?:existing|servers|ssh-containers)|targets\/databases)/;

/**
 * Test files that take about a minute or more, or may have to build an image. In a fresh clone, Vitest estimates a
 * file's duration from its size, and would start most of these last.
 */
const long =
  /\/test\/(?:cli\/(?:documentation|torture)|experiments\/docker|examples\/(?:lost-broadcast|servers|ssh-containers|your-own-system)|targets\/databases\/.*\/documented)/;

/** The share of the other files among which the long ones start. */
const EARLY_SHARE = 0.7;

/** Interleaves I/O-bound test files with CPU-bound ones to keep all cores busy, and starts no long file near the end. */
export class MixedOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isLong = ({ moduleId }: TestSpecification): boolean => long.test(moduleId);
    const others = mixed(
      sorted.filter((file) => !isLong(file)),
      ({ moduleId }) => waits.test(moduleId),
    );
    const late = others.splice(Math.ceil(others.length * EARLY_SHARE));
    return [...mixed([...sorted.filter(isLong), ...others], isLong), ...late];
  }
}

/** Interleaves two kinds of items evenly, preserving the order within each kind. */
export function mixed<Item>(items: readonly Item[], isOfFirst: (item: Item) => boolean): Item[] {
  const first = items.filter(isOfFirst);
  const second = items.filter((item) => !isOfFirst(item));
  const placed = [first, second].flatMap((kind) =>
    kind.map((item, index) => ({ item, place: index / kind.length })),
  );
  return placed.sort((a, b) => a.place - b.place).map(({ item }) => item);
}
