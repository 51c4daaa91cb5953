import type { LearnedObstacle, Lesson } from './lessons.js';
import type { Choice } from './register-store.js';

/** A transaction that waits for another one. */
export interface Waiting {
  readonly one: number;
  readonly obstacle: LearnedObstacle;
}

/**
 * Leaves out some transactions of a circle in which each waits for the next one, if the others still do. Two that would replace the same
 * version wait for the same readers, so each can take the other one's place.
 */
export function shorten(circle: readonly Waiting[]): readonly Waiting[] {
  const twins = firstTwins(circle);
  if (!twins) return circle;
  const [index, next] = twins;
  const [first, second] = [circle[index] as Waiting, circle[next] as Waiting];
  const inner = [
    ...circle.slice(index + 1, next),
    { one: second.one, obstacle: insteadOf(first, second.one) },
  ];
  const outer = [
    ...circle.slice(0, index),
    { one: first.one, obstacle: insteadOf(second, first.one) },
    ...circle.slice(next + 1),
  ];
  return shorten(inner.length <= outer.length ? inner : outer);
}

/** Returns the places of the first two transactions that would replace the same version. */
function firstTwins(circle: readonly Waiting[]): readonly [at: number, next: number] | undefined {
  let twins: readonly [number, number] | undefined;
  /** For each version the first place after the current one at which it would be replaced. */
  const places = new Map<number, number>();
  for (let i = circle.length - 1; i >= 0; i--) {
    const waiting = circle[i] as Waiting;
    const own = waiting.obstacle.since.filter((choice) => isOwn(waiting, choice));
    const next = Math.min(...own.map(({ version }) => places.get(version) ?? Infinity));
    if (next < Infinity) twins = [i, next];
    for (const { version } of own) places.set(version, i);
  }
  return twins;
}

/** Returns the choices and transactions without which the transactions of a circle would not wait for each other. */
export function lessonOf(circle: readonly Waiting[]): Lesson {
  const since = new Map(
    circle.flatMap(({ obstacle }) => obstacle.since.map((one) => [`${one.earlier} ${one.later}`, one])),
  );
  return {
    since: [...since.values()],
    punctual: [...new Set(circle.flatMap(({ obstacle }) => obstacle.punctual))],
    because: [...new Set(circle.flatMap(({ one, obstacle }) => [one, ...obstacle.because]))],
  };
}

const isOwn = ({ one }: Waiting, { later, version }: Choice): boolean => later === one && version >= 0;

/** Returns the obstacle to a transaction as the one to another transaction that would replace the same version. */
const insteadOf = (waiting: Waiting, one: number): LearnedObstacle => ({
  ...waiting.obstacle,
  since: waiting.obstacle.since.map((choice) =>
    isOwn(waiting, choice) ? { ...choice, later: one } : choice,
  ),
});
