// Registers conformance cases as tests that share one cluster.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, test } from 'vitest';
import { cases } from './cases.js';
import { runCase, type Witnesses } from './trial.js';

/** Adds the cases of these kinds of faults to the current `describe` block. Returns a function that gets their cluster. */
export function testFaults(
  kinds: readonly string[],
  create: (dir: string) => Witnesses | Promise<Witnesses>,
): () => Witnesses {
  let dir: string;
  let witnesses: Witnesses | undefined;
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'splitbrain-conformance-'));
    witnesses = await create(dir);
    await witnesses.cluster.start();
  });
  afterAll(async () => {
    await witnesses?.cluster.stop();
    rmSync(dir, { recursive: true });
  });
  const started = () => witnesses as Witnesses;
  for (const kind of kinds) {
    for (const faultCase of cases[kind] ?? [])
      test(`${kind}: ${faultCase.name}`, { concurrent: false }, () => runCase(started(), kind, faultCase));
  }
  return started;
}
