import type { Choice, Obstacle } from './register-store.js';

/** The choices and transactions that were needed for transactions to wait for each other. */
export interface Lesson {
  readonly since: readonly Choice[];
  readonly punctual: readonly number[];
  readonly because: readonly number[];
}

/** Transactions of which one must end before another one does. */
interface Rule extends Lesson {
  readonly firsts: readonly number[];
  /** Transactions among them that could not end first, with the reasons. */
  readonly failures: (Lesson & { readonly first: number })[];
}

/** An obstacle that a lesson puts up. */
export interface LearnedObstacle extends Obstacle {
  /** Takes note that this transaction cannot end first either; absent if there was no other one to choose. */
  readonly fail?: (lesson: Lesson) => void;
}

/** Lessons of a search from schedules in which transactions waited for each other. */
export class Lessons {
  readonly #rules = new Map<number, Rule[]>();
  readonly #applies: (lesson: Lesson) => boolean;
  readonly #hasEnded: (transaction: number) => boolean;

  /** @param applies returns whether the choices of a lesson still stand */
  constructor(applies: (lesson: Lesson) => boolean, hasEnded: (transaction: number) => boolean) {
    this.#applies = applies;
    this.#hasEnded = hasEnded;
  }

  /** Forbids one of the choices, if all others stand. */
  add({ since, punctual, because }: Lesson, wrong: Choice): void {
    const firsts = new Set(
      since.filter(({ earlier }) => earlier === wrong.earlier).map(({ later }) => later),
    );
    const others = since.filter(({ earlier }) => earlier !== wrong.earlier);
    const rule = { firsts: [...firsts], since: others, punctual, because, failures: [] };
    const known = this.#rules.get(wrong.earlier);
    if (known) known.push(rule);
    else this.#rules.set(wrong.earlier, [rule]);
  }

  /** Returns the reason why a transaction must not end yet. */
  obstacleTo(one: number): LearnedObstacle | undefined {
    const rule = this.#rules
      .get(one)
      ?.find((each) => !each.firsts.some((first) => this.#hasEnded(first)) && this.#applies(each));
    if (!rule) return undefined;
    const { firsts, since, punctual, because } = rule;
    const failures = rule.failures.filter((failure) => this.#applies(failure));
    const first = firsts.find((each) => !failures.some((failure) => failure.first === each));
    if (first !== undefined) {
      const fail = (lesson: Lesson): number => rule.failures.push({ ...lesson, first });
      return { first, since, punctual, because, ...(firsts.length > 1 && { fail }) };
    }
    // None of them can end first, so this one would have to wait for itself.
    return {
      first: one,
      since: [...since, ...failures.flatMap((failure) => failure.since)],
      punctual: [...punctual, ...failures.flatMap((failure) => failure.punctual)],
      because: [...because, ...failures.flatMap((failure) => failure.because)],
    };
  }
}
