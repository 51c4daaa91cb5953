import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Test files that mostly wait for containers, servers or real-time events. */
const waits =
  /\/test\/(?:cluster\/(?!simulation)|experiments\/docker|cli\/torture-clusters|examples\/(?:existing|servers|ssh-containers)|targets\/databases)/;

/** Interleaves I/O-bound test files with CPU-bound ones, to keep all cores busy. */
export class MixedOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return mixed(await super.sort(files), ({ moduleId }) => waits.test(moduleId));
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
