import { explainAnomaly } from '../reports/model/anomalies.js';
import type { Checker } from './api/checker.js';
import type { HistoryOptions } from './check/pipeline/ambiguities.js';
import { checkExternal, historyOf, type HistoryOrEvents } from './check/pipeline/pipeline.js';
import { checkerOf, guaranteesNamed } from './check/pipeline/registry.js';
import { deadlineIn } from './run/deadline.js';

/** Known facts about a history, as the options of `splitbrain check` give them: `{ as: 'register', initial: 0 }`. */
export type MatcherOptions = Omit<HistoryOptions, 'guarantees' | 'maxAnomalies' | 'deadline'> & {
  /** Time limit of the check in milliseconds; the test fails if nothing is proven by then. */
  readonly timeoutMs?: number;
};

/** Result of a matcher. */
export interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

/** Maximum number of anomalies in a message. */
const MAX_TOLD = 3;

/**
 * `expect(history).toSatisfy('causal')` passes if a history keeps guarantees. With a function it is vitest's own matcher of
 * this name, which passes if a value meets a condition.
 * @param wanted guarantees or groups of them, as `--require` takes them, and checkers, and last any options; or a condition and a message
 * @throws UnknownNameError that lists all names
 * @throws HistoryError if the value is not a history
 * @throws Error if the verdict is unknown
 */
export function toSatisfy(received: unknown, ...wanted: readonly unknown[]): MatcherResult {
  const [condition, message] = wanted;
  if (typeof condition === 'function') {
    const pass = Boolean((condition as (value: unknown) => unknown)(received));
    const told = typeof message === 'string' ? message : 'the value to satisfy the condition';
    return { pass, message: () => `expected ${pass ? 'not ' : ''}${told}` };
  }
  const last = wanted.at(-1);
  const options = typeof last === 'object' && !isChecker(last) ? (last as MatcherOptions) : undefined;
  const checkers = (options ? wanted.slice(0, -1) : wanted).flatMap((one) =>
    isChecker(one) ? one : guaranteesNamed([String(one)]).map((name) => checkerOf(name)),
  );
  return satisfies(received as HistoryOrEvents, [...new Set(checkers)], options);
}

/** `expect(history).toBeLinearizable()` passes if each object of a history behaves like a single copy. */
export function toBeLinearizable(received: HistoryOrEvents, options?: MatcherOptions): MatcherResult {
  return satisfies(received, [checkerOf('linearizability')], options);
}

const isChecker = (one: unknown): one is Checker => typeof one === 'object' && one !== null && 'check' in one;

/**
 * Judges a history as `splitbrain check` does.
 * @throws Error if the verdict is unknown, so that the test fails with and without `.not`
 */
function satisfies(
  received: HistoryOrEvents,
  checkers: readonly Checker[],
  { timeoutMs, ...options }: MatcherOptions = {},
): MatcherResult {
  const guarantees = checkers.map(({ guarantee }) => guarantee);
  const named = guarantees.join(', ');
  const { history, verdict } = checkExternal(historyOf(received), {
    ...options,
    guarantees,
    checkers,
    maxAnomalies: MAX_TOLD,
    deadline: timeoutMs === undefined ? undefined : deadlineIn(timeoutMs),
  });
  if (verdict.valid === 'unknown') {
    throw new Error([`The history could not be judged by ${named}.`, ...verdict.reasons].join('\n  '));
  }
  const anomalies = new Set(verdict.results.flatMap((result) => result.anomalies));
  const told = (): string[] =>
    [...anomalies].slice(0, MAX_TOLD).map((anomaly) => {
      const { headline, sentence } = explainAnomaly(anomaly, history);
      return `${headline}: ${sentence.map(({ text }) => text).join('')}`;
    });
  return {
    pass: verdict.valid,
    message: () =>
      verdict.valid
        ? `expected the history to violate ${named}, but it does not`
        : [
            `expected the history to satisfy ${named}`,
            ...(anomalies.size > 0 ? told() : verdict.reasons),
          ].join('\n  '),
  };
}
