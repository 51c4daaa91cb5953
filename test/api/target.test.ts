import { expect, test } from 'vitest';
import type { Host, Replica } from '../../src/api/host.js';
import { defineTarget, type TargetDefinition } from '../../src/api/target.js';
import { builtIn } from '../../src/cli/builtins.js';
import type { Value } from '../../src/history/event.js';
import { catalogOf } from '../../src/run/catalog.js';
import { checkSimulated } from '../../src/run/check-run.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings } from '../../src/run/settings.js';

/** Starts a replica that stores each value that it receives, and forwards it to the others. */
function start(host: Host): Replica {
  const values: Record<string, { value: unknown }> = {};
  return {
    receive(from, { type, key, value, msg_id }) {
      host.probe?.('message-received');
      const name = key as string;
      if (type === 'write' || type === 'copy') values[name] = { value };
      if (type === 'copy') return;
      if (type === 'write') for (const node of host.nodes) host.send(node, { type: 'copy', key, value });
      const checked = type === 'inspect' ? { ...values } : (values[name]?.value ?? null);
      host.send(from, { type: 'ok', in_reply_to: msg_id, value: checked });
    },
  };
}

async function checked(definition: Partial<TargetDefinition>) {
  const target = defineTarget({ name: 'own', start, ...definition });
  const catalog = catalogOf({ ...builtIn, targets: [target] });
  const settings = {
    ...defaultSettings,
    target: 'own',
    faults: ['partition', 'kill'],
    seed: 'own',
    timeLimitMs: 2_000,
  };
  const plan = drawPlan(settings, catalog);
  return { plan, ...(await checkSimulated(plan, { catalog })) };
}

test('a target needs only a name and a replica', async () => {
  const { plan, verdict, run } = await checked({});
  expect(plan.final).toEqual([{ f: 'read', each: 'key' }]);
  expect(verdict.results.find(({ guarantee }) => guarantee === 'linearizability')?.holds).toBe(false);
  expect(run.probes['message-received']).toBeGreaterThan(100);
});

test.each<Partial<TargetDefinition>>([
  { operations: ['read', 'write', 'inspect'] },
  { operations: ['read', 'write', 'inspect'], claims: ['convergence', 'strong-eventual-consistency'] },
])('a replica that records no ground truth is checked by its history alone: %j', async (definition) => {
  const { history, verdict } = await checked(definition);
  const inspections = history.operations.filter(({ f, type }) => f === 'inspect' && type === 'ok');
  expect(inspections.some(({ output }) => Object.keys(output as { [key: string]: Value }).length > 0)).toBe(
    true,
  );
  expect(verdict.results.length).toBeGreaterThan(5);
});

test('an invalid target is rejected when it is defined', () => {
  expect(() => defineTarget({ name: 'own' })).toThrow('A target needs a name');
});
