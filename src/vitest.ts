// `import 'splitbrain/vitest'` in a test or a setup file adds the matchers to `expect`.
import { expect } from 'vitest';
import type { Checker } from './api/checker.js';
import { type MatcherOptions, toBeLinearizable, toSatisfy } from './matchers.js';

expect.extend({ toBeLinearizable, toSatisfy });

declare module 'vitest' {
  interface Assertion<T> {
    /** Passes if each object in a history is linearizable. */
    toBeLinearizable(options?: MatcherOptions): T;
    /**
     * Passes if a history satisfies guarantees, groups such as `causal`, or custom checkers. Also accepts a
     * predicate, like vitest's matcher.
     */
    toSatisfy: ((...guarantees: readonly (string | Checker | MatcherOptions)[]) => T) &
      (<E>(condition: (value: E) => boolean, message?: string) => T);
  }
}
