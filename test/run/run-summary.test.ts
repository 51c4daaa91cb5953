import { expect, test } from 'vitest';
import { summarizeRun } from '../../src/run/run-summary.js';
import { leaderless } from '../../targets/reference/leaderless/target.js';

const plan = { target: 'a', workload: 'b', seed: 's', nodes: ['n1', 'n2'], options: { w: 2 }, bugs: ['bug'] };

test('summarizeRun separates anomalies that violate claims from allowed ones', () => {
  const results = [
    { claim: { because: 'x' }, anomalies: [{ kind: 'stale-read' }, { kind: 'stale-read' }] },
    { anomalies: [{ kind: 'stale-read' }, { kind: 'lost-write' }] },
  ];
  const faults = [
    { kind: 'kill', injected: 2 },
    { kind: 'partition', injected: 0 },
  ];
  const operations = { ok: 3, fail: 1, info: 0 };
  const verdict = { valid: false, results, faults, operations };
  expect(summarizeRun({ plan, environment: { cluster: 'docker', wallMs: 7 }, verdict })).toEqual({
    version: 1,
    ...plan,
    nonDefaultOptions: ['w'],
    nodes: 2,
    cluster: 'docker',
    wallMs: 7,
    verdict: { valid: false, broken: ['stale-read'], allowed: ['lost-write'], faults: ['kill'], operations },
  });
});

test('summarizeRun lists the options that differ from their defaults', () => {
  const given = { ...plan, target: 'leaderless', options: { w: 1, r: 2 } };
  expect(
    summarizeRun({ plan: { ...given, nodes: ['n1', 'n2', 'n3'] } }, [leaderless]).nonDefaultOptions,
  ).toEqual(['w']);
});

test('summarizeRun omits damaged fields', () => {
  const unknown = {
    target: '?',
    workload: '?',
    seed: '7',
    nodes: 0,
    options: {},
    nonDefaultOptions: [],
    bugs: [],
    cluster: 'unknown',
  };
  const damaged = { seed: 7, nodes: 'n1', options: [], bugs: [{}] };
  expect(summarizeRun({ plan: damaged, environment: 'x', verdict: { valid: 3 } })).toEqual({
    version: 1,
    ...unknown,
  });
  expect(summarizeRun({ plan: damaged, verdict: { valid: true, results: 1, faults: {} } }).verdict).toEqual({
    valid: true,
    broken: [],
    allowed: [],
    faults: [],
    operations: { ok: 0, fail: 0, info: 0 },
  });
  expect(() => summarizeRun({ plan: null })).toThrow();
});
