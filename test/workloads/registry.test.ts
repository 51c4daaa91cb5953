import { describe, expect, test } from 'vitest';
import { type Guarantee, supportsOperation } from '../../src/api/checker.js';
import { defaultFinalRounds } from '../../src/api/plan.js';
import { checkerFor } from '../../src/check/pipeline/run-checkers.js';
import { builtIn } from '../../src/cli/builtins.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../src/run/settings.js';
import { clustersFor } from '../../src/run/supported-faults.js';
import { supportsWorkload } from '../../src/run/validate-settings.js';
import { targets } from '../../targets/registry.js';
import { workloads } from '../../workloads/registry.js';
import { checkedSeeds } from '../run/checked-seeds.js';

describe.each(workloads.map((workload) => [workload.name, workload] as const))('%s', (name, workload) => {
  const target = targets.find((target) => supportsWorkload(target, workload));
  const [cluster = 'simulation'] = target ? clustersFor(target) : [];
  const isSimulated = cluster === 'simulation';
  const where = { cluster, ...(target?.name === 'maelstrom' && { options: { bin: 'node' } }) };

  test('is supported by a target', () => {
    expect(target).toBeDefined();
  });

  test('generates every operation and key that it declares, and no others', () => {
    const plan = drawPlan(
      {
        ...defaultSettings,
        ...where,
        target: target?.name ?? '',
        workload: name,
        faults: [],
        seed: 'names',
        // Its default is 0.
        ...(name === 'statements' && { workloadOptions: { registers: 0.2 } }),
      },
      builtIn,
    );
    const generated = plan.clients.flatMap(({ operations }) => operations.map(({ f }) => f));
    const finalReads = (plan.final ?? defaultFinalRounds).map(({ f }) => f);
    expect(new Set([...generated, ...finalReads])).toEqual(new Set(workload.operations));
  });

  test('is checked by checkers that support its operations', () => {
    for (const guarantee of workload.guarantees) {
      const checker = checkerFor(guarantee, workload.model);
      expect(
        workload.operations.filter((f) => !supportsOperation(checker, f)),
        guarantee,
      ).toEqual([]);
    }
  });

  test.runIf(isSimulated)('checks every claim that it can test', async () => {
    const settings: RunSettings = {
      ...defaultSettings,
      target: target?.name ?? '',
      workload: name,
      faults: ['minority'],
      seed: 'held',
      timeLimitMs: 500,
    };
    const { options, nodes } = drawPlan(settings, builtIn);
    const claimed = target?.claims(options, nodes.length, name).map(({ guarantee }) => guarantee);
    for await (const { verdict } of checkedSeeds(settings, 1, { claimedOnly: true })) {
      const checked = verdict.results.filter(({ claim }) => claim).map(({ guarantee }) => guarantee);
      // Without multi-device users, it is the same as read-your-writes.
      const isTestable = (guarantee: Guarantee): boolean =>
        guarantee !== 'user-read-your-writes' || workload.devices !== undefined;
      const expected = workload.guarantees.filter(
        (guarantee) => claimed?.includes(guarantee) && isTestable(guarantee),
      );
      expect(expected.length).toBeGreaterThan(0);
      expect(checked).toEqual(expect.arrayContaining(expected));
    }
  });
});
