import { describe, expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import type { Value } from '../../src/history/event.js';
import { isReadStep, stepsOf } from '../../src/history/steps.js';
import { defineTarget } from '../../src/index.js';
import { catalogOf } from '../../src/run/catalog.js';
import { checkSimulated } from '../../src/run/check-run.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings } from '../../src/run/settings.js';

interface Store {
  /** Milliseconds after which followers apply a transaction; Infinity for never. */
  readonly lagMs?: number;
  /** Time in milliseconds from which transactions that write are aborted. */
  readonly abortsFromMs?: number;
  /** Time in milliseconds from which n2 does not respond. */
  readonly silentFromMs?: number;
}

/** Runs a store in which n1 executes the transactions that write, and every node those that only read. */
async function run(store: Store, workload: string, required: string, timeLimitMs = 500) {
  const { lagMs = 0, abortsFromMs = Infinity, silentFromMs = Infinity } = store;
  const writes = (value: Value): boolean => !stepsOf(value).every(isReadStep);
  const target = defineTarget({
    name: 'primary-backup',
    operations: ['txn'],
    connect: () => ({
      invoke({ node, value }, send, done) {
        send(writes(value) ? 'n1' : node, { type: 'txn', value }, (result) => {
          if (result.kind !== 'reply') return done({ type: 'info', value });
          if (result.body.type === 'abort') return done({ type: 'fail', value, error: { kind: 'conflict' } });
          done({ type: 'ok', value: result.body['value'] as Value });
        });
      },
    }),
    start(host) {
      const startedMs = host.clock.monotonic();
      let state = new Map<Value, Value>();
      let version = 0;
      return {
        receive(from, body) {
          const elapsedMs = host.clock.monotonic() - startedMs;
          if (host.id === 'n2' && elapsedMs >= silentFromMs) return;
          if (body.type === 'replicate') {
            if (lagMs === Infinity) return;
            return void host.after(lagMs, () => {
              if (Number(body['version']) < version) return;
              version = Number(body['version']);
              state = new Map(body['state'] as [Value, Value][]);
            });
          }
          const [request, in_reply_to] = [body['value'] as Value, body.msg_id];
          if (writes(request) && elapsedMs >= abortsFromMs)
            return host.send(from, { type: 'abort', in_reply_to });
          const value = stepsOf(request).map(([name, key, written = null]) => {
            if (name === 'r') return [name, key, state.get(key) ?? null];
            state.set(key, name === 'w' ? written : [...((state.get(key) ?? []) as Value[]), written]);
            return [name, key, written];
          });
          host.send(from, { type: 'ok', in_reply_to, value });
          if (writes(request)) host.send('n2', { type: 'replicate', version: ++version, state: [...state] });
        },
      };
    },
  });
  const catalog = catalogOf({ ...builtIn, targets: [target] });
  const settings = { target: target.name, nodes: 2, faults: [], rate: 80, seed: 'a', require: [required] };
  const drawn = drawPlan(
    { ...defaultSettings, ...settings, workload, timeLimitMs, quiescenceMs: 0, operationTimeoutMs: 100 },
    catalog,
  );
  const plan = { ...drawn, network: { ...drawn.network, loss: 0, duplication: 0 } };
  return (await checkSimulated(plan, { catalog, claimedOnly: true })).verdict;
}

describe.each(['txn-list-append', 'txn-rw-register'])('%s', (workload) => {
  test.each([
    [0, true],
    [5_000, true],
    [Infinity, false],
  ])('checks convergence on request, with a replication lag of %d ms', async (lagMs, valid) => {
    expect((await run({ lagMs }, workload, 'convergence')).valid).toBe(valid);
  });

  test.each([
    [{}, true],
    [{ abortsFromMs: 0 }, 'unknown'],
    [{ abortsFromMs: 2_000 }, 'unknown'],
    [{ silentFromMs: 500 }, 'unknown'],
  ])('needs transactions that write, and responses of all nodes: %o', async (store, valid) => {
    expect((await run(store, workload, 'read-committed', 4_000)).valid).toBe(valid);
  });
});
