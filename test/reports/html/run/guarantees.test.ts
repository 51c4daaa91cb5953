import { describe, expect, test } from 'vitest';
import { latticeDiagram } from '../../../../reports/html/run/guarantees.js';
import type { Guarantee } from '../../../../src/api/checker.js';
import { checkClaims } from '../../../../src/check/pipeline/pipeline.js';
import { makeHistory, r, w } from '../../../check/make-history.js';

const diagram = (...guarantees: Guarantee[]): string => {
  const { results } = checkClaims(makeHistory(w(0, 'x', 1, 0, 5), r(0, 'x', 1, 10, 15)), {
    claims: [],
    guarantees,
    minEvidence: 1,
    maxAnomalies: 1,
  });
  const drawn = latticeDiagram(results);
  return drawn === false ? '' : drawn.text;
};
const count = (text: string, what: RegExp): number => text.match(what)?.length ?? 0;

describe('latticeDiagram', () => {
  test('draws nothing for a single guarantee', () => {
    expect(diagram('read-your-writes')).toBe('');
  });

  test('leaves out the guarantee about users where it was not checked, and connects its neighbors', () => {
    const without = diagram('regular-register', 'read-your-writes');
    expect(without).not.toContain('all devices');
    const withUsers = diagram('regular-register', 'user-read-your-writes', 'read-your-writes');
    expect(withUsers).toContain('all devices');
    expect(count(withUsers, /<rect/g)).toBe(count(without, /<rect/g) + 1);
    // The regular register is connected with read your writes by one line, or by two through the guarantee about users.
    expect(count(withUsers, /<line/g)).toBe(count(without, /<line/g) + 1);
  });

  test('splits a long title into two lines', () => {
    const long = diagram('regular-register', 'user-read-your-writes');
    expect(long).toMatch(/<tspan[^>]*>Read your writes<\/tspan\s*><tspan[^>]*>on all devices<\/tspan/);
    expect(long).toMatch(/<tspan[^>]*>Regular register<\/tspan/);
  });

  test('does not mention claims if the user required the guarantees', () => {
    const standing = { checked: 1, anomalies: [], claim: { because: 'it was asked for' } };
    const results = (['regular-register', 'read-your-writes'] as const).map((guarantee) => ({
      ...standing,
      guarantee,
      holds: true as const,
    }));
    const legend = (isRequested?: boolean): string =>
      String((latticeDiagram(results as never, isRequested) as { text: string }).text);
    expect(legend()).toContain('holds as claimed');
    expect(legend(true)).toMatch(/<\/i\s*>holds</);
    expect(legend(true)).not.toContain('claimed');
  });
});
