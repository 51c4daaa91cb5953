// `import 'splitbrain/vitest'` in a test or a setup file adds the matchers to `expect`.
import { expect } from 'vitest';
import type { Checker } from './api/checker.js';
import { type MatcherOptions, toBeLinearizable, toSatisfy } from './matchers.js';

expect.extend({ toBeLinearizable, toSatisfy });

declare module 'vitest' {
  interface Assertion<T> {
    /** Passes if each object of a history behaves like a single copy. */
    toBeLinearizable(options?: MatcherOptions): T;
    /** Passes if a history keeps guarantees, groups such as `causal`, or own checkers. With a function it is the matcher of vitest. */
    toSatisfy: ((...guarantees: readonly (string | Checker | MatcherOptions)[]) => T) &
      (<E>(condition: (value: E) => boolean, message?: string) => T);
  }
}
