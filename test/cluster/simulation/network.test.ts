import { describe, expect, test } from 'vitest';
import { type AdminPort, CLIENTS, type FaultPort, type Link } from '../../../src/api/cluster.js';
import type { StartReplica } from '../../../src/api/host.js';
import { Simulation, type SimulationPlan } from '../../../src/cluster/simulation/simulation.js';
import { clog, loss, reset, slowLink } from '../../../src/nemesis/links.js';
import { calmPlan } from './calm-plan.js';

const plan: SimulationPlan = { ...calmPlan, network: { ...calmPlan.network, reordering: false } };

interface Delivery {
  readonly atMs: number;
  readonly at: string;
  readonly from: string;
  readonly number: number;
}

/**
 * Has n1 send a number to each other node every 10 ms for one second while `script` injects faults. Returns the
 * messages that arrived within two seconds.
 */
async function listen(
  script: (faults: FaultPort, after: Simulation['after']) => void,
  over: Partial<SimulationPlan['network']> = {},
): Promise<{ deliveries: Delivery[]; repliedAt: Record<string, number>; hash: string }> {
  const deliveries: Delivery[] = [];
  const repliedAt: Record<string, number> = {};
  const start: StartReplica = (host) => {
    let number = 0;
    const tick = (): void => {
      number++;
      for (const node of host.nodes) if (node !== host.id) host.send(node, { type: 'tick', number });
      if (number < 100) host.after(10, tick);
    };
    if (host.id === 'n1') host.after(10, tick);
    return {
      receive(from, body) {
        if (body.type !== 'tick') host.send(from, { type: 'ok', in_reply_to: body.msg_id });
        else {
          const atMs = host.clock.monotonic();
          deliveries.push({ atMs, at: host.id, from, number: body['number'] as number });
        }
      },
    };
  };
  const simulation = new Simulation({ ...plan, network: { ...plan.network, ...over } }, start);
  await simulation.start();
  await simulation.run((finish) => {
    script(simulation.faults, simulation.after.bind(simulation));
    for (const node of plan.nodes) {
      simulation.after(500, () =>
        simulation.request('c', node, { type: 'get' }, 200, ({ kind }) => {
          if (kind === 'reply') repliedAt[node] = simulation.now() / 1e6;
        }),
      );
    }
    simulation.after(2_000, finish);
  });
  return { deliveries, repliedAt, hash: simulation.hash };
}

const link: readonly Link[] = [['n1', 'n2']];
const numbers = (deliveries: readonly Delivery[], node: string): number[] =>
  deliveries.filter((delivery) => delivery.at === node).map(({ number }) => number);
const upTo100 = Array.from({ length: 100 }, (_, index) => index + 1);

/** Injects a fault at 300 ms and heals it at 700 ms. */
function during(inject: (port: AdminPort) => unknown): Parameters<typeof listen>[0] {
  return (faults, after) => {
    after(300, () => {
      const heal = inject({ ...faults, adminCommand: () => {}, nextSequenceNumber: () => 0 }) as () => void;
      after(400, heal);
    });
  };
}

describe('a clogged link', () => {
  test('delivers nothing while it is clogged, and then everything at once and in order', async () => {
    const { deliveries } = await listen(
      during((port) => clog.inject(port, { links: link, release: 'at-once' })),
    );
    const times = deliveries.filter(({ at }) => at === 'n2').map(({ atMs }) => atMs);
    expect(times.filter((time) => time > 300 && time < 700)).toEqual([]);
    expect(times.filter((time) => time === 700).length).toBeGreaterThan(35);
    expect(numbers(deliveries, 'n2')).toEqual(upTo100);
    expect(
      deliveries.filter(({ at, atMs }) => at === 'n3' && atMs > 300 && atMs < 700).length,
    ).toBeGreaterThan(35);
  });

  test('delivers each held message after its own delay, out of order if the network reorders', async () => {
    const { deliveries } = await listen(
      during((port) => clog.inject(port, { links: link, release: 'spread' })),
      { reordering: true, meanLatencyMs: 20 },
    );
    const held = deliveries.filter(({ at, atMs, number }) => at === 'n2' && atMs > 700 && number < 65);
    expect(new Set(held.map(({ atMs }) => atMs)).size).toBe(held.length);
    const inOrder = held.map(({ number }) => number);
    expect(inOrder).not.toEqual([...inOrder].sort((a, b) => a - b));
    expect(numbers(deliveries, 'n2').sort((a, b) => a - b)).toEqual(upTo100);
  });

  test('loses its held messages if it is partitioned when they are released', async () => {
    const { deliveries } = await listen((faults, after) => {
      after(300, () => void faults.impair(link, { clogged: 'at-once' }));
      after(600, () => void faults.partition(link));
      after(700, () => void faults.impair(link, { clogged: false }));
      after(800, () => void faults.heal(link));
    });
    const lost = upTo100.filter((number) => !numbers(deliveries, 'n2').includes(number));
    expect(lost.length).toBeGreaterThan(45);
    expect(lost).toEqual(Array.from({ length: lost.length }, (_, index) => (lost[0] as number) + index));
  });
});

describe('a connection reset', () => {
  const slow = { minLatencyMs: 25, meanLatencyMs: 0 };
  const lostTo = (deliveries: readonly Delivery[], node: string): number[] =>
    upTo100.filter((number) => !numbers(deliveries, node).includes(number));

  test('loses the messages in flight in both directions, each time until it is healed', async () => {
    const links: Link[] = [['n2', 'n1']];
    const { deliveries } = await listen(
      during((port) => reset.inject(port, { links, periodMs: 251 })),
      slow,
    );
    // The resets are at 300 ms, before the message of that instant is sent, and at 551 ms.
    expect(lostTo(deliveries, 'n2')).toEqual([28, 29, 53, 54, 55]);
    expect(lostTo(deliveries, 'n3')).toEqual([]);
  });

  test('loses the messages that a clogged link holds', async () => {
    const { deliveries } = await listen((faults, after) => {
      after(300, () => void faults.impair(link, { clogged: 'at-once' }));
      after(345, () => void faults.resetConnections?.(link));
      after(700, () => void faults.impair(link, { clogged: false }));
    }, slow);
    expect(lostTo(deliveries, 'n2')).toEqual([28, 29, 30, 31, 32, 33, 34]);
  });

  test.each([510, 540])('fails a request that is in flight at %d ms', async (atMs) => {
    const { repliedAt } = await listen(
      (faults, after) => after(atMs, () => void faults.resetConnections?.([[CLIENTS, 'n2']])),
      slow,
    );
    expect(Object.keys(repliedAt)).toEqual(plan.nodes.filter((node) => node !== 'n2'));
  });
});

test('a slow link multiplies latencies by its factor until it is healed', async () => {
  const { deliveries } = await listen(
    during((port) => slowLink.inject(port, { links: link, factor: 50 })),
    { reordering: true },
  );
  // The message with number n is sent at 10 n ms.
  const took = (node: string) =>
    deliveries
      .filter((delivery) => delivery.at === node)
      .map(({ atMs, number }) => ({ number, took: atMs - 10 * number }));
  for (const { number, took: latency } of took('n2')) {
    if (number > 30 && number < 70) expect(latency).toBeGreaterThanOrEqual(50);
    else if (number !== 30 && number !== 70) expect(latency).toBeLessThanOrEqual(3);
  }
  for (const { took: latency } of took('n3')) expect(latency).toBeLessThanOrEqual(3);
});

test('a lossy link loses the expected fraction of messages, and other links lose none', async () => {
  const { deliveries } = await listen(during((port) => loss.inject(port, { links: link, share: 0.5 })));
  const arrived = new Set(numbers(deliveries, 'n2'));
  const lost = upTo100.filter((number) => !arrived.has(number));
  expect(lost.length).toBeGreaterThan(8);
  expect(lost.length).toBeLessThan(32);
  expect(lost.every((number) => number >= 30 && number <= 70)).toBe(true);
  expect(numbers(deliveries, 'n3')).toEqual(upTo100);
});

test('clients can be partitioned from a node in either direction while other nodes still reach it', async () => {
  const { repliedAt, deliveries } = await listen((faults) => {
    void faults.partition([
      ['clients', 'n2'],
      ['n3', 'clients'],
    ]);
  });
  expect(Object.keys(repliedAt)).toEqual(['n1']);
  expect(numbers(deliveries, 'n2')).toEqual(upTo100);
});

test('a fault on an idle link changes nothing, and the same faults give the same run', async () => {
  const calm = await listen(() => {});
  const never = await listen((faults, after) => {
    after(1_500, () => void faults.impair([['n2', 'n3']], { loss: 1, latencyFactor: 9 }));
  });
  const timesOf = (deliveries: readonly Delivery[]) => deliveries.map(({ atMs }) => atMs);
  expect(timesOf(never.deliveries)).toEqual(timesOf(calm.deliveries));
  const lossy = during((port) => loss.inject(port, { links: link, share: 0.5 }));
  expect((await listen(lossy)).hash).toBe((await listen(lossy)).hash);
});

test('latency policies give links or clients different speeds', async () => {
  const meanTo = (deliveries: readonly Delivery[], node: string): number => {
    const took = deliveries
      .filter((delivery) => delivery.at === node)
      .map(({ atMs, number }) => atMs - 10 * number - 1);
    return took.reduce((sum, latency) => sum + latency, 0) / took.length;
  };
  const uniform = await listen(() => {});
  expect(meanTo(uniform.deliveries, 'n2')).toBeCloseTo(meanTo(uniform.deliveries, 'n3'), 0);
  const perClient = await listen(() => {}, { latency: 'per-client' });
  expect(perClient.deliveries).toEqual(uniform.deliveries);
  expect(perClient.repliedAt).not.toEqual(uniform.repliedAt);
  const perLink = await listen(() => {}, { latency: 'per-link' });
  const ratio = meanTo(perLink.deliveries, 'n2') / meanTo(perLink.deliveries, 'n3');
  expect(Math.max(ratio, 1 / ratio)).toBeGreaterThan(1.5);
});
