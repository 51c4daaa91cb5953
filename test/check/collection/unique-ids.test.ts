import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import { plainText } from '../../../src/base/sentence.js';
import { uniqueIds } from '../../../src/check/collection/uniqueness.js';
import { checkersFor } from '../../../src/check/pipeline/registry.js';
import type { Value } from '../../../src/history/event.js';
import { type Draft, makeHistory, restrict } from '../make-history.js';

const settings = { minEvidence: 1, maxAnomalies: 1000 };
const generate = (
  process: number,
  value: Value,
  invoked: number,
  type: 'ok' | 'fail' | 'info' = 'ok',
): Draft => ({
  process,
  f: 'generate',
  value,
  invoked,
  ended: invoked + 5,
  type,
});
const check = (...drafts: readonly Draft[]) => uniqueIds.check(makeHistory(...drafts), settings);

describe('unique-ids', () => {
  it('accepts distinct IDs, and counts them', () => {
    expect(
      check(generate(1, 1, 0), generate(2, '1', 0), generate(3, [1], 0), generate(4, 1, 0, 'info')),
    ).toEqual({
      guarantee: 'unique-ids',
      holds: true,
      anomalies: [],
      anomalyCount: 0,
      evidence: { checked: 2, what: 'IDs compared with earlier ones' },
      facts: { attempts: 4, acknowledged: 3, duplicated: 0 },
    });
    expect(check(generate(1, 1, 0))).toMatchObject({ holds: 'unknown' });
    expect(check(generate(1, 1, 0, 'fail'))).toMatchObject({ holds: 'unknown', evidence: { checked: 0 } });
  });

  it('rejects an ID that was issued twice, and explains it', () => {
    const history = makeHistory(generate(1, 7, 0), generate(2, 8, 0), generate(3, 7, 10), generate(4, 7, 20));
    const { anomalies } = uniqueIds.check(history, settings);
    expect(anomalies).toMatchObject([
      { kind: 'duplicate-id', operations: [0, 4], facts: { id: 7, times: 3 } },
    ]);
    const explanations = anomalies.map((anomaly) => {
      const { headline, sentence } = explainAnomaly(anomaly, history);
      return `${headline}. ${plainText(sentence)}`;
    });
    expect(explanations).toMatchInlineSnapshot(`
      [
        "Duplicate ID from the generator. Client 1 received the ID 7 from the generator at 5 ns, and client 3 received the same ID at 15 ns. The ID is not unique. It was issued 3 times in total.",
      ]
    `);
  });

  it('compares lists and maps by content', () => {
    expect(check(generate(1, { a: 1, b: 2 }, 0), generate(2, { b: 2, a: 1 }, 0)).anomalyCount).toBe(1);
  });

  it('checks the generator of each key separately', () => {
    const onKey = (key: string, draft: Draft): Draft => ({ ...draft, key });
    expect(check(onKey('x', generate(1, 7, 0)), onKey('y', generate(2, 7, 0))).anomalyCount).toBe(0);
    expect(check(onKey('x', generate(1, 7, 0)), onKey('x', generate(2, 7, 0))).anomalies).toMatchObject([
      { key: 'x' },
    ]);
  });

  it('applies to histories of ids', () => {
    const names = checkersFor(makeHistory(generate(1, 1, 0))).flatMap(({ operations, guarantee }) =>
      operations ? [guarantee] : [],
    );
    expect(names).toEqual(['unique-ids']);
  });

  it('agrees with the definition on random histories, with witnesses that need both operations', () => {
    fc.assert(
      fc.property(
        fc.array(
          fc.tuple(fc.nat({ max: 8 }), fc.nat({ max: 30 }), fc.constantFrom('ok', 'ok', 'info', 'fail')),
        ),
        (ids) => {
          const history = makeHistory(
            ...ids.map(([id, time, type], process) => generate(process, id, time, type)),
          );
          const given = history.operations.flatMap(({ type, output }) => (type === 'ok' ? [output] : []));
          const twice = [...new Set(given.filter((id, index) => given.indexOf(id) !== index))];
          const { anomalies } = uniqueIds.check(history, settings);
          expect(anomalies.map(({ facts }) => facts['id']).sort()).toEqual(twice.sort());
          for (const { operations } of anomalies) {
            expect(uniqueIds.check(restrict(history, operations), settings).anomalyCount).toBe(1);
            expect(uniqueIds.check(restrict(history, operations.slice(1)), settings).anomalyCount).toBe(0);
          }
        },
      ),
    );
  });
});
