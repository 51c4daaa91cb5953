import { describe, expect, test } from 'vitest';
import { renderReport } from '../../../reports/html/run/page.js';
import { renderRunJunit } from '../../../reports/junit.js';
import { renderRunMarkdown } from '../../../reports/markdown.js';
import { headline, verdictSummary } from '../../../reports/model/verdict.js';
import { renderVerdict } from '../../../reports/terminal/run.js';
import type { GuaranteeResult, Verdict } from '../../../src/api/verdict.js';
import { unclaimedViolations } from '../../../src/check/pipeline/hierarchy.js';
import { checkClaims } from '../../../src/check/pipeline/pipeline.js';
import type { Operation } from '../../../src/history/operation.js';
import type { RunRecord } from '../../../src/run/record.js';
import { sampleRun } from '../sample-run.js';

test('verdictSummary reports a required isolation level even if a weaker one is also violated', () => {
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
  expect(verdictSummary(verdict)).toBe('A required guarantee is violated');
});

const plain = (text: string): string => text.replace(/\s+/g, ' ');
/** All reports of a run. */
const shown: readonly (readonly [string, (run: RunRecord) => string])[] = [
  ['the terminal', (run) => renderVerdict(run, { color: false })],
  ['HTML', renderReport],
  ['Markdown', renderRunMarkdown],
  ['JUnit', renderRunJunit],
];

describe('when no claim is violated, but other guarantees are', () => {
  const run = sampleRun({ claims: [{ guarantee: 'integrity', because: 'nobody invents values' }] });

  test.each(shown)('%s reports both first, and does not report that all claims hold', (_where, render) => {
    expect(run.verdict.valid).toBe(true);
    const text = plain(render(run));
    expect(text).toMatch(/No claim is violated\. Violated but not claimed: read your writes, /);
    expect(text).not.toContain('All claims hold');
    expect(text).not.toContain('✅');
  });

  test('the headline names a few guarantees and counts the others', () => {
    const unclaimed = unclaimedViolations(run.verdict).length;
    const named = /Violated but not claimed: (.*) and (\d+) more\.$/.exec(headline(run, { maxNames: 2 }));
    expect(named?.[1]?.split(', ')).toHaveLength(2);
    expect(Number(named?.[2])).toBe(unclaimed - 2);
  });
});

test.each(shown)('%s reports that the target makes no claims', (_where, render) => {
  const text = render(sampleRun({ claims: [] }));
  expect(text).toContain('The target makes no claims with these options');
});

test.each(shown)('%s explains why no claim applies, if all were suspended', (_where, render) => {
  const run = sampleRun({ claims: [] });
  const suspended = [{ fault: 'stall', guarantees: ['convergence'], because: 'the machine was too busy' }];
  const verdict = checkClaims(run.history, {
    claims: [],
    suspended,
    guarantees: [],
    minEvidence: 1,
    maxAnomalies: 1,
  });
  const text = render({ ...run, verdict });
  expect(text).toContain('No claim applies to this run');
  expect(text).not.toContain('The target makes no claims');
  expect(verdict.reasons).toEqual(['All claims are suspended because the machine was too busy.']);
});

test.each(shown)('%s distinguishes required guarantees from claims', (_where, render) => {
  const required = {
    guarantee: 'read-your-writes',
    because: 'this run requires it',
    required: true,
  } as const;
  const text = plain(render(sampleRun({ claims: [required] })));
  expect(text).toContain('A required guarantee is violated');
  expect(text).not.toMatch(/claim is violated|Claimed because/);
});

describe('where most operations were not served', () => {
  const refuse = (operation: Operation, index: number): Operation =>
    operation.final || index % 5 === 0
      ? operation
      : {
          ...operation,
          type: index % 5 === 1 ? 'info' : 'fail',
          error:
            index % 5 === 1
              ? { kind: 'timeout' }
              : { kind: 'error-11', text: 'too few replicas answered; nothing was written' },
        };
  const sample = sampleRun({ staleEvery: 0 });
  const history = { ...sample.history, operations: sample.history.operations.map(refuse) };
  const run: RunRecord = { ...sample, history, verdict: { ...sample.verdict, valid: 'unknown' } };

  test.each(shown)('%s starts with a warning and lists the errors', (where, render) => {
    const text = plain(render(run));
    expect(text).toMatch(/Most operations were not served \(\d+ of \d+\)\. (Not enough|No violation)/);
    if (where === 'JUnit') return;
    expect(text).toMatch(/Errors: too few replicas answered \(\d+×\), timed out \(\d+×\)/);
    expect(text).toContain('(--faults, --fault-duration)');
  });

  test('the headline has no warning if enough operations were served to test every claim', () => {
    const tested: RunRecord = { ...run, verdict: { ...run.verdict, valid: true } };
    expect(headline(tested)).not.toContain('not served');
    const refuseMost = (operation: Operation, index: number): Operation =>
      index % 25 === 0 ? operation : { ...operation, type: 'fail', error: { kind: 'refused' } };
    const few = { ...history, operations: sample.history.operations.map(refuseMost) };
    expect(headline({ ...tested, history: few })).toContain('Most operations were not served');
    const stalls = { controller: { longestMs: 1_500, totalMs: 1_500 } };
    const busy: RunRecord = { ...tested, clusterKind: 'processes', environment: { stalls } };
    expect(headline(busy)).toContain('Most operations were not served');
  });

  test('the reasons include an overloaded machine if stalls were measured', () => {
    const stall = (longestMs: number) => ({ longestMs, totalMs: longestMs });
    const stalls = { controller: stall(1_500), nodes: { n2: stall(3_200), n3: stall(4) } };
    const real = renderVerdict({ ...run, clusterKind: 'docker', environment: { stalls } }, { color: false });
    expect(plain(real)).toContain(
      'The machine was overloaded: n2 stalled for 3.2 s and the controller stalled for 1.5 s.',
    );
    expect(plain(real)).toContain('--operation-timeout');
  });

  test.each(shown)('%s reports that no operation of one kind succeeded', (where, render) => {
    const { operations } = sample.history;
    const broken = operations.map((operation): Operation =>
      operation.f !== 'write' || operation.final
        ? operation
        : { ...operation, type: 'fail', error: { kind: 'ReferenceError', text: 'url is not defined' } },
    );
    const text = plain(render({ ...run, history: { ...sample.history, operations: broken } }));
    expect(text).toMatch(/None of the \d+ write operations succeeded\./);
    if (where !== 'JUnit') expect(text).toMatch(/Errors: url is not defined \(\d+×\)/);
    expect(plain(render(sample))).not.toContain('None of');
  });

  test('operations that were rejected on their merits count as served', () => {
    const held = (operation: Operation): Operation => ({
      ...operation,
      type: 'fail',
      error: { kind: 'held' },
    });
    const busy = { ...run, history: { ...history, operations: history.operations.map(held) } };
    expect(headline(busy)).not.toContain('not served');
  });
});
