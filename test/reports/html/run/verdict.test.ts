import { describe, expect, test } from 'vitest';
import { evidenceSection } from '../../../../reports/html/run/verdict.js';
import type { GuaranteeResult } from '../../../../src/api/verdict.js';
import { sampleRun } from '../../sample-run.js';

/** Returns the report's description of the evidence for each claim. */
function casesChecked(
  claimed: readonly (readonly [GuaranteeResult['guarantee'], number, string?])[],
): string[] {
  const run = sampleRun({ staleEvery: 0 });
  const results = claimed.map(([guarantee, checked, what = 'reads of a key']) => ({
    ...(run.verdict.results[0] as GuaranteeResult),
    guarantee,
    claim: { guarantee, because: 'the test says so' },
    evidence: { checked, what },
    ...(what === 'unsupported' && { reason: { kind: 'unsupported' } as const }),
  }));
  const { text } = evidenceSection({ ...run, verdict: { ...run.verdict, results } });
  const [, row = ''] = /Cases checked<\/dt>([\s\S]*?)<\/dd>/.exec(text) ?? [];
  return [...row.matchAll(/<span>([^<]*)<\/span>/g)].map(([, words = '']) => words);
}

describe('the cases checked', () => {
  test('are described for a few claims, least evidence first', () => {
    expect(
      casesChecked([
        ['durability', 12],
        ['liveness', 3],
      ]),
    ).toEqual(['Liveness: checked 3 reads of a key', 'Durability: checked 12 reads of a key']);
  });

  test('are listed as numbers for many claims', () => {
    expect(
      casesChecked([
        ['durability', 12],
        ['liveness', 3],
        ['consistent-prefix', 0, 'unsupported'],
        ['monotonic-reads', 2000],
        ['integrity', 7],
      ]),
    ).toEqual([
      'Consistent prefix: not checked',
      'Liveness 3',
      'Integrity 7',
      'Durability 12',
      'Monotonic reads 2,000',
    ]);
  });
});
