import { expect, it } from 'vitest';
import type { Guarantee } from '../../src/api/checker.js';
import { suspendClaims } from '../../src/run/claims.js';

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
