import { zeros } from '../../../base/int-list.js';
import { memoize } from '../../../base/memoize.js';
import type { Level } from '../judgement.js';
import type { Order } from '../order-of-transactions.js';
import type { Transactions } from '../transactions.js';
import { lessonOf, shorten, type Waiting } from './deadlock.js';
import { type Lesson, Lessons } from './lessons.js';
import { certain, type Obstacle, RegisterStore } from './register-store.js';
import { type Rules, rulesOf } from './rules.js';
import { timelineOf } from './timeline.js';

/** Maximum number of times that the average transaction is looked at. */
const MAX_LOOKS = 50;

/** Maximum number of transactions that may explain why there is no schedule. */
const MAX_SUSPECTS = 2_000;

/** The answer that there is a schedule, transactions that are probably the reason why there is none, or `unknown`. */
type Outcome = 'holds' | 'unknown' | ReadonlySet<number>;

const outcomesOf = memoize(() => new Map<string, Outcome>());

/** Searches a schedule in which each transaction reads what it has read, and with which a level of isolation holds; only once. */
export function schedule(
  transactions: Transactions,
  level: Exclude<Level, 'read-uncommitted'>,
  order: Order,
): Outcome {
  const outcomes = outcomesOf(transactions);
  const name = `${level} ${order}`;
  const outcome = outcomes.get(name) ?? search(transactions, rulesOf[level], order);
  outcomes.set(name, outcome);
  return outcome;
}

/**
 * Takes the transaction that ended first, and before it those without which it cannot end. Where these wait for each other, the latest
 * choice that led there was wrong: it is taken back, and not made again.
 */
function search(transactions: Transactions, rules: Rules, order: Order): Outcome {
  const { begins, ends, byEnd, previous } = timelineOf(transactions);
  const store = new RegisterStore(transactions, rules);
  const rank = zeros(begins.length);
  for (let place = 0; place < byEnd.length; place++) rank[byEnd[place] as number] = place;
  /** Place in `byEnd` before which all have ended. */
  let ended = 0;
  const nextToEnd = (): number => {
    while (ended < byEnd.length && store.hasEnded(byEnd[ended] as number)) ended++;
    return byEnd[ended] ?? -1;
  };
  /** Transactions that need not follow real time: they may come before others that had ended when they began. */
  const late = new Set<number>();
  const before = (one: number): Obstacle | undefined => {
    const earlier = order === 'session' ? (previous[one] as number) : -1;
    if (earlier >= 0 && !store.hasEnded(earlier)) return { ...certain, first: earlier };
    const first = nextToEnd();
    if (late.has(one) || (ends[first] as number) >= (begins[one] as number)) return undefined;
    return { ...certain, first, punctual: order === 'time' ? [] : [one] };
  };
  let left = MAX_LOOKS * byEnd.length + 10_000;
  const applies = ({ since, punctual }: Lesson): boolean => {
    left -= since.length + punctual.length;
    return !punctual.some((one) => late.has(one)) && since.every((choice) => store.stands(choice));
  };
  const lessons = new Lessons(applies, (one) => store.hasEnded(one));

  /** Transactions that cannot end yet; each waits for the next one. */
  const waiting: Waiting[] = [];
  /** For each of them its place there. Others have places that are out of date. */
  const placeOf = zeros(begins.length);
  for (; left > 0; left--) {
    const one = waiting.at(-1)?.obstacle.first ?? nextToEnd();
    if (one < 0) return 'holds';
    const obstacle = lessons.obstacleTo(one) ?? store.obstacleTo(one, before);
    if (!obstacle) {
      store.end(one);
      waiting.pop();
      continue;
    }
    placeOf[one] = waiting.push({ one, obstacle }) - 1;
    const start = placeOf[obstacle.first] as number;
    if (waiting[start]?.one !== obstacle.first) continue;
    const circle = shorten(waiting.slice(start));
    waiting.length = 0;
    const lesson = lessonOf(circle);
    if (lesson.because.length > MAX_SUSPECTS) return 'unknown';
    const fail = circle.findLast((each) => each.obstacle.fail)?.obstacle.fail;
    const [punctual] = lesson.punctual;
    if (fail) fail(lesson);
    else if (lesson.since.length > 0) {
      const wrong = lesson.since.reduce((latest, choice) =>
        store.placeOf(choice) > store.placeOf(latest) ? choice : latest,
      );
      lessons.add(lesson, wrong);
      store.undo(store.placeOf(wrong), (reopened) => (ended = Math.min(ended, rank[reopened] as number)));
    } else if (punctual === undefined) return new Set(lesson.because);
    else late.add(punctual);
  }
  return 'unknown';
}
