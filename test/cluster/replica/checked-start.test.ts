import { expect, test } from 'vitest';
import { type Host, ReplicaError } from '../../../src/api/host.js';
import { Simulation, type SimulationPlan } from '../../../src/cluster/simulation/simulation.js';

const plan: SimulationPlan = {
  target: 'kv',
  seed: 'a seed',
  nodes: ['n1', 'n2'],
  options: {},
  bugs: [],
  network: {
    minLatencyMs: 1,
    meanLatencyMs: 0,
    latency: 'uniform',
    loss: 0,
    duplication: 0,
    reordering: true,
  },
  clocks: {},
  disk: { minSyncMs: 1, maxSyncMs: 1 },
};

/** Starts a replica that runs `call` when it receives a request. */
async function callOnRequest(call: (host: Host) => unknown): Promise<void> {
  const simulation = new Simulation(
    plan,
    (host) => ({
      receive(_from, { type }) {
        if (type === 'go') call(host);
      },
    }),
    // The host has `metrics` only if the logs are consumed.
    { onLog: () => {} },
  );
  await simulation.start();
  await simulation.run((finish) => simulation.request('c', 'n1', { type: 'go' }, 100, finish));
}

const action = (): void => {};
const write = { key: 'x', version: [1, 'n1'], value: 1, holds: null };

test.each<[string, (host: Host) => unknown]>([
  ['after', (host) => host.after(undefined as never, action)],
  ['after', (host) => host.after(NaN, action)],
  ['after', (host) => host.after(action as never, 5 as never)],
  ['after', (host) => host.after(5, undefined as never)],
  ['send', (host) => host.send(undefined as never, { type: 'x' })],
  ['send', (host) => host.send({ type: 'x' } as never, 'n2' as never)],
  ['send', (host) => host.send('n2', undefined as never)],
  ['send', (host) => host.send('n2', {} as never)],
  ['log', (host) => host.log(undefined as never)],
  ['record', (host) => host.record?.(undefined as never)],
  ['record', (host) => host.record?.('x' as never)],
  ['record', (host) => host.record?.({ ...write, key: 7 as never })],
  ['record', (host) => host.record?.({ ...write, version: 7 as never })],
  ['record', (host) => host.record?.({ ...write, version: [] })],
  ['record', (host) => host.record?.({ ...write, version: [null as never] })],
  ['record', (host) => host.record?.({ ...write, value: undefined })],
  ['record', (host) => host.record?.({ ...write, holds: undefined })],
  ['probe', (host) => host.probe?.(undefined as never)],
  ['metrics', (host) => host.metrics?.(undefined as never)],
  ['metrics', (host) => host.metrics?.('leads' as never)],
  ['metrics', (host) => host.metrics?.({ leads: 'n1' as never })],
  ['disk.read', (host) => host.disk.read(undefined as never)],
  ['disk.append', (host) => host.disk.append('log', { x: 1 } as never)],
  ['disk.append', (host) => host.disk.append('text', undefined as never)],
  ['disk.truncate', (host) => host.disk.truncate('log', undefined as never)],
  ['disk.truncate', (host) => host.disk.truncate('log', -1)],
  ['disk.sync', (host) => host.disk.sync('log', undefined as never)],
  ['disk.sync', (host) => host.disk.sync(action as never, action)],
])('an invalid call of host.%s throws an error with an example (%#)', async (name, call) => {
  const error = await callOnRequest(call).catch((thrown: unknown) => thrown as Error);
  expect(error).toBeInstanceOf(ReplicaError);
  expect(error?.message).toMatch(`A replica of the target kv called host.${name} incorrectly: `);
  expect(error?.message).toMatch(`Example: host.${name}(`);
});

test('valid calls reach the host', async () => {
  const called: string[] = [];
  await callOnRequest((host) => {
    host.after(-1, action).cancel();
    host.send('n2', { type: 'x' });
    host.log('');
    host.record?.(write);
    host.probe?.('rare');
    host.metrics?.({ leads: null, position: 3 });
    host.disk.append('log', 'text');
    host.disk.truncate('log', 2);
    host.disk.sync('log', action, undefined);
    called.push(host.disk.read('log'));
  });
  expect(called).toEqual(['te']);
});

test.each([undefined, {}, () => {}])('a start that returns no replica throws: %s', async (replica) => {
  const simulation = new Simulation(plan, () => replica as never);
  await expect(simulation.start()).rejects.toThrow(/target kv has no function "receive".*Example/);
});
