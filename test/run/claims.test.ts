import { expect, it } from 'vitest';
import type { Guarantee } from '../../src/api/checker.js';
import type { ClusterKind } from '../../src/api/cluster.js';
import { builtIn } from '../../src/cli/builtins.js';
import { suspendClaims, suspensionsOf } from '../../src/run/claims.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../src/run/settings.js';
import { clustersFor } from '../../src/run/supported-faults.js';

const claims = (...guarantees: Guarantee[]) =>
  guarantees.map((guarantee) => ({ guarantee, because: 'the test says so' }));

it('keeps all claims under faults that may violate none', () => {
  const given = claims('linearizability', 'durability');
  expect(suspendClaims(given, [{ kind: 'pause' }])).toEqual({ claims: given, suspended: [] });
});

it('suspends the claims that a fault may violate and all stronger ones, and keeps the rest', () => {
  const wipe = {
    kind: 'wipe',
    mayBreak: { guarantees: ['regular-register', 'durability'] as const, because: 'disks are lost' },
  };
  const found = suspendClaims(claims('linearizability', 'causal-memory', 'durability'), [
    wipe,
    { kind: 'pause' },
  ]);
  expect(found.suspended).toEqual([
    { fault: 'wipe', guarantees: ['linearizability', 'durability'], because: 'disks are lost' },
  ]);
  expect(found.claims).toEqual(claims('causal-memory'));
});

it('can suspend everything', () => {
  const burn = { kind: 'burn', mayBreak: { guarantees: 'all' as const, because: 'nothing is left' } };
  expect(suspendClaims(claims('linearizability'), [burn])).toMatchObject({
    claims: [],
    suspended: [{ fault: 'burn', guarantees: ['linearizability'] }],
  });
});

function suspendedUnder(fault: string, target: string, more: Partial<RunSettings> = {}) {
  const cluster = clustersFor(builtIn.target(target)).at(-1) as ClusterKind;
  const settings = { ...defaultSettings, target, cluster, nodes: 3, faults: [fault], seed: '1', ...more };
  const suspensions = suspensionsOf(drawPlan(settings, builtIn), builtIn);
  return suspendClaims(claims('durability', 'integrity', 'liveness'), suspensions).suspended.flatMap(
    ({ guarantees }) => guarantees,
  );
}

it('suspends durability under power loss only if the target says that it does not fsync', () => {
  expect(suspendedUnder('power-loss', 'single-leader')).toEqual([]);
  expect(suspendedUnder('power-loss', 'etcd')).toEqual([]);
  expect(suspendedUnder('power-loss', 'nats', { options: { sync: 'always' } })).toEqual([]);
  expect(suspendedUnder('power-loss', 'nats')).toEqual(['durability']);
  expect(suspendedUnder('kill', 'nats')).toEqual([]);
});

it('keeps safety claims under corruption if a majority is intact and the target has no exemption', () => {
  expect(suspendedUnder('truncate', 'etcd')).toEqual(['liveness']);
  expect(suspendedUnder('truncate', 'etcd', { nodes: 2 })).toEqual(['durability', 'liveness']);
  expect(suspendedUnder('truncate', 'single-leader')).toEqual(['durability', 'liveness']);
});
