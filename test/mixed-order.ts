import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Files whose tests mostly wait: for containers, for servers, and for what happens in real time. */
const waits =
  /\/test\/(?:cluster\/(?!simulation)|experiments\/docker|cli\/torture-clusters|examples\/(?:existing|servers|ssh-containers)|targets\/databases)/;

/** Spreads the files that mostly wait among those that compute, so that the processors always have something to do. */
export class MixedOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return mixed(await super.sort(files), ({ moduleId }) => waits.test(moduleId));
  }
}

/** Returns items in an order in which those of two kinds are spread evenly; within a kind their order stays. */
export function mixed<Item>(items: readonly Item[], isOfFirst: (item: Item) => boolean): Item[] {
  const first = items.filter(isOfFirst);
  const second = items.filter((item) => !isOfFirst(item));
  const placed = [first, second].flatMap((kind) =>
    kind.map((item, index) => ({ item, place: index / kind.length })),
  );
  return placed.sort((a, b) => a.place - b.place).map(({ item }) => item);
}
