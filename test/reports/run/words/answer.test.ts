import { expect, test } from 'vitest';
import { answer } from '../../../../reports/run/words/answer.js';
import type { GuaranteeResult, Verdict } from '../../../../src/api/verdict.js';

test('answer speaks of a required level of isolation although a weaker one is violated, too', () => {
  const guarantee = 'strong-session-snapshot-isolation';
  const claim = { guarantee, because: 'this run requires it', required: true } as const;
  const checked = (name: string, more: object): GuaranteeResult =>
    ({ guarantee: name, holds: false, anomalies: [], ...more }) as unknown as GuaranteeResult;
  const verdict = {
    valid: false,
    results: [checked('strong-session-read-atomic', {}), checked(guarantee, { claim })],
    lattice: { strongestHeld: [], weakestBroken: ['strong-session-read-atomic'] },
    faults: [],
  } as unknown as Verdict;
  expect(answer(verdict)).toBe('A required guarantee is violated');
});
