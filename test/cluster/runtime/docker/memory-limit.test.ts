import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { builtIn } from '../../../../src/cli/builtins.js';
import { createDockerCluster } from '../../clusters.js';
import { parsePlan } from '../../../../src/plan/parse-plan.js';
import { drawPlan } from '../../../../src/run/draw-plan.js';
import { defaultSettings } from '../../../../src/run/settings.js';
import { scribe } from './requests.js';
import { describeWithDocker } from './with-docker.js';

test("a plan stores the containers' memory limit, and rejects one that is too low", () => {
  const settings = { ...defaultSettings, cluster: 'docker', faults: [], seed: 'a1' } as const;
  const plan = drawPlan({ ...settings, containerMemoryMb: 200 }, builtIn);
  expect(parsePlan(JSON.stringify(plan), builtIn).containerMemoryMb).toBe(200);
  expect(drawPlan(settings, builtIn)).not.toHaveProperty('containerMemoryMb');
  expect(() => drawPlan({ ...settings, containerMemoryMb: 12 }, builtIn)).toThrow(/at least 128 MB .* is 12/);
});

describeWithDocker('a replica that exceeds its memory limit', () => {
  test('run rejects with the reason, and the replica does not count as crashed', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'splitbrain-memory-'));
    const cluster = createDockerCluster({ target: scribe, nodes: ['n1'], options: {}, dir, memoryMb: 200 });
    const crashes: string[] = [];
    cluster.onCrash((node) => crashes.push(node));
    try {
      await cluster.start();
      const run = cluster.run(() => cluster.request('c1', 'n1', { type: 'hoard' }, 60_000, () => {}));
      await expect(run).rejects.toThrow(
        /^Node n1 ran out of memory and exited on SIGKILL: its container is limited to 200 MB/,
      );
      expect(crashes).toEqual([]);
    } finally {
      await cluster.stop();
      rmSync(dir, { recursive: true });
    }
  });
});
