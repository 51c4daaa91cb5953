import { ErrorCode } from 'splitbrain/replica';
import { inOrder } from '../../parts/in-order.js';
import { includes } from '../../parts/version-vector.js';
import type { MultiLeaderOptions } from '../options.js';
import { compareWrites, isAmong, type Write } from '../write.js';
import { type KindContext, type ObjectKind, refusal } from './object-kind.js';

const changes = ['add', 'remove'];
const ADD = 'add';

const knew = ({ after }: Write, other: Write): boolean => includes(after, other);

/** Returns the elements with a write for which this holds, each once, in their order. */
function elementsOf(
  writes: readonly Write[],
  isIn: (writes: readonly Write[]) => boolean,
): readonly unknown[] {
  const byElement = new Map<unknown, Write[]>();
  for (const write of writes) byElement.set(write.value, [...(byElement.get(write.value) ?? []), write]);
  return inOrder([...byElement].flatMap(([element, about]) => (isIn(about) ? [element] : [])));
}

/** The rules by which sets decide between an element that is added and removed at the same time. */
const rules = {
  /** A removal takes out the adds that its leader knew (observed-remove set; Shapiro and others 2011). */
  'add-wins': () => ({
    take(held, write) {
      const others = held.filter((one) => one.value !== write.value || !knew(write, one));
      return write.f === ADD ? [...others, write] : others;
    },
    value: (held) => elementsOf(held, () => true),
  }),
  /** A removal stays, and hides all adds that did not know it. */
  'remove-wins': () => ({
    take: (held, write) => [...held.filter((one) => one.value !== write.value || !knew(write, one)), write],
    value: (held) => elementsOf(held, (writes) => writes.every(({ f }) => f === ADD)),
  }),
  /** The newest write of an element counts. Removals are forgotten after `tombstoneMs`. */
  'last-write-wins': ({ options: { tombstoneMs } }) => ({
    take(held, write) {
      const before = held.find(({ value }) => value === write.value);
      if (before && compareWrites(before, write) > 0) return held;
      const isForgotten = ({ f, stamp }: Write): boolean =>
        tombstoneMs > 0 && f !== ADD && stamp + tombstoneMs < write.stamp;
      return [...held.filter((one) => one !== before && !isForgotten(one)), write];
    },
    value: (held) => elementsOf(held, (writes) => writes.every(({ f }) => f === ADD)),
  }),
  /** Each write carries the whole set, and concurrent ones are joined, as in the shopping cart of Amazon's Dynamo. */
  union: () => {
    const whole = (held: readonly Write[]): readonly unknown[] =>
      inOrder(held.flatMap(({ value }) => value as readonly unknown[]));
    return {
      prepare: (held, f, element) => {
        const others = whole(held).filter((one) => one !== element);
        return { value: f === ADD ? [...others, element] : others, answer: element };
      },
      take: (held, write) => [...held.filter((one) => !knew(write, one)), write],
      value: whole,
    };
  },
} as const satisfies Readonly<
  Record<MultiLeaderOptions['sets'], (context: KindContext) => Omit<ObjectKind, 'changes'>>
>;

/** A set of which single elements are added and removed. What is not there cannot be removed. */
export function set(context: KindContext): ObjectKind {
  const kind: Omit<ObjectKind, 'changes'> = rules[context.options.sets](context);
  return {
    changes,
    ...kind,
    take: (held, write) => (isAmong(held, write) ? held : kind.take(held, write)),
    prepare(held, f, element) {
      if (f !== ADD && !(kind.value(held) as readonly unknown[]).includes(element)) {
        return refusal(ErrorCode.keyDoesNotExist, 'it is not there');
      }
      return kind.prepare?.(held, f, element) ?? { value: element };
    },
  };
}
