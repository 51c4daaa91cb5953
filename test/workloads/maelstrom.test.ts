import { expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import { defineTarget } from '../../src/index.js';
import { catalogOf } from '../../src/run/catalog.js';
import { checkSimulated } from '../../src/run/check-run.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../src/run/settings.js';
import { kafkaClient } from '../../targets/maelstrom/client.js';

interface Server {
  /** Number of messages that it retains per log. */
  readonly keeps?: number;
  /** Milliseconds after which an acknowledged message becomes visible. */
  readonly lagMs?: number;
}

/** Runs Maelstrom's workload against logs on n1, which return one message per poll; other nodes are proxies. */
async function run({ keeps = Infinity, lagMs = 0 }: Server, settings: Partial<RunSettings> = {}) {
  const target = defineTarget({
    name: 'log',
    claims: ['offset-log'],
    operations: ['send', 'poll'],
    connect: kafkaClient,
    start(host) {
      const logs = new Map<unknown, { offset: number; message: unknown; visibleAt: number }[]>();
      let offset = 0;
      return {
        receive(from, body) {
          const { type, key, msg, offsets, msg_id, client = from, response } = body;
          if (response) return host.send(client as string, response as never);
          if (host.id !== 'n1') return host.send('n1', { ...body, client });
          const now = host.clock.monotonic();
          const reply = (fields: object): void => {
            const result = { type: `${type}_ok`, in_reply_to: msg_id, ...fields };
            host.send(from, from === client ? result : { type: 'response', client, response: result });
          };
          if (type === 'send') {
            const log = logs.get(key) ?? [];
            logs.set(
              key,
              [...log, { offset: ++offset, message: msg, visibleAt: now + lagMs }].slice(0, keeps),
            );
            return reply({ offset });
          }
          if (type !== 'poll') return reply({ offsets: {} });
          const msgs = Object.entries(offsets as Record<string, number>).map(([name, first]) => {
            const next = logs.get(name)?.find((entry) => entry.offset >= first && entry.visibleAt <= now);
            return [name, next ? [[next.offset, next.message]] : []] as const;
          });
          reply({ msgs: Object.fromEntries(msgs) });
        },
      };
    },
  });
  const catalog = catalogOf({ ...builtIn, targets: [...builtIn.targets, target] });
  const plan = drawPlan(
    {
      ...defaultSettings,
      target: 'log',
      workload: 'kafka',
      seed: '1',
      faults: [],
      timeLimitMs: 4_000,
      rate: 200,
      ...settings,
    },
    catalog,
  );
  // The server does not deduplicate requests, and timeouts would give it time to catch up.
  const network = { ...plan.network, loss: 0, duplication: 0 };
  const quiescenceMs = settings.quiescenceMs ?? plan.quiescenceMs;
  const { verdict } = await checkSimulated({ ...plan, network, quiescenceMs }, { catalog });
  const kinds = new Set(verdict.results.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)));
  return { valid: verdict.valid, kinds: [...kinds] };
}

test('final polls read a long log to its end, one message at a time', async () => {
  expect(await run({})).toEqual({ valid: true, kinds: [] });
});

test('a correct log passes under partitions and pauses', async () => {
  expect(await run({}, { faults: ['partition', 'pause'], timeLimitMs: 10_000, rate: 50 })).toEqual({
    valid: true,
    kinds: [],
  });
});

test('a log that acknowledges every message and keeps only two fails', async () => {
  expect(await run({ keeps: 2 })).toEqual({ valid: false, kinds: ['unseen-message'] });
});

test('a lagging log passes after the quiescence period, and is unknown without one', async () => {
  expect(await run({ lagMs: 1_500 })).toEqual({ valid: true, kinds: [] });
  expect(await run({ lagMs: 1_500 }, { quiescenceMs: 0, rate: 30 })).toEqual({ valid: 'unknown', kinds: [] });
});
