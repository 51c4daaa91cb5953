import { describe, expect, test } from 'vitest';
import type { StartReplica } from '../../../src/api/host.js';
import { MessageTrace, type WantedMessages } from '../../../src/cluster/simulation/message-trace.js';
import { Simulation, type SimulationPlan } from '../../../src/cluster/simulation/simulation.js';
import { calmPlan } from './calm-plan.js';

const plan: SimulationPlan = { ...calmPlan, seed: 'messages' };

/** Stores a client's entry on disk, responds, and replicates it to the other nodes, which record it. */
const store: StartReplica = (host) => ({
  receive(from, body) {
    if (body.type === 'store') {
      host.disk.append('log', 'entry');
      host.disk.sync('log', () => {
        for (const node of host.nodes) if (node !== host.id) host.send(node, { type: 'copy', key: 'x' });
        host.send(from, { type: 'store_ok', in_reply_to: body.msg_id });
        host.after(10, () => host.send('n2', { type: 'heartbeat' }));
      });
    } else if (body.type === 'later') {
      host.after(5, () => {
        host.record?.({ key: 'x', version: [1], value: 1, holds: 1 });
        host.send('n3', { type: 'copy', key: 'x' });
        host.send(from, { type: 'later_ok', in_reply_to: body.msg_id });
      });
    } else if (body.type === 'copy') {
      host.record?.({ key: 'x', version: [1], value: 1, holds: 1 });
      host.send(from, { type: 'copied' });
    }
  },
});

interface Case {
  /** Type of the request to n1. */
  readonly type?: string;
  readonly over?: Partial<SimulationPlan>;
  readonly wanted?: Partial<WantedMessages>;
  readonly before?: (simulation: Simulation) => void;
  readonly after?: (simulation: Simulation) => void;
}

/** Sends one request to n1, and returns the messages recorded within two seconds. */
async function trace({ type = 'store', over = {}, wanted = {}, before, after }: Case = {}) {
  const messages = new MessageTrace({
    until: Infinity,
    operationOf: () => ({ index: 7, until: Infinity }),
    wantsArrival: () => false,
    ...wanted,
  });
  const simulation = new Simulation({ ...plan, ...over }, store, { messages });
  await simulation.start();
  await simulation.run((finish) => {
    before?.(simulation);
    simulation.request('c0', 'n1', { type }, 1_000, () => {});
    simulation.after(100, () => after?.(simulation));
    simulation.after(2_000, finish);
  });
  const lines = messages.messages.map(({ kind, from, to, type, lost, brought }) =>
    [kind, `${from}→${to}`, type, ...(lost ? [lost] : []), ...(brought.length > 0 ? ['brings'] : [])].join(
      ' ',
    ),
  );
  return { messages: messages.messages, lines, hash: simulation.hash };
}

describe('messages of an operation', () => {
  test("the trace has an operation's request, the messages that it causes even across an fsync, and the reply", async () => {
    const { lines, messages } = await trace();
    expect(lines).toEqual([
      'request c0→n1 store',
      'message n1→n2 copy',
      'message n1→n3 copy',
      'reply n1→c0 store_ok',
    ]);
    for (const { sentAt, arrivedAt, operation } of messages) {
      expect(operation).toBe(7);
      expect(arrivedAt).toBeGreaterThan(sentAt);
    }
  });

  test('the trace has the key of each message, or of the request that it responds to', async () => {
    const { messages } = await trace({ wanted: { wantsArrival: () => true } });
    expect(messages.map(({ type, key }) => [type, key])).toEqual([
      ['store', undefined],
      ['copy', 'x'],
      ['copy', 'x'],
      ['store_ok', undefined],
    ]);
  });

  test('the trace is empty if no operation is wanted', async () => {
    expect((await trace({ wanted: { operationOf: () => undefined } })).lines).toEqual([]);
  });

  test('the trace omits messages sent after the request timed out, except for a late reply', async () => {
    const { lines } = await trace({ wanted: { operationOf: (_, now) => ({ index: 7, until: now }) } });
    expect(lines).toEqual(['request c0→n1 store', 'reply n1→c0 store_ok']);
  });

  test("messages that an operation's timer sends are traced, but the timer's own writes are attributed to no message", async () => {
    const { lines } = await trace({ type: 'later', wanted: { wantsArrival: () => true } });
    expect(lines).toEqual(['request c0→n1 later', 'message n1→n3 copy brings', 'reply n1→c0 later_ok']);
  });

  test('the trace does not change the run', async () => {
    const simulation = new Simulation(plan, store);
    await simulation.start();
    await simulation.run((finish) => {
      simulation.request('c0', 'n1', { type: 'store' }, 1_000, () => {});
      simulation.after(100, () => {});
      simulation.after(2_000, finish);
    });
    expect((await trace()).hash).toBe(simulation.hash);
  });
});

describe('messages that deliver a write to a replica', () => {
  test("the trace has a wanted write's message, even if it belongs to no wanted operation", async () => {
    const { lines } = await trace({
      wanted: { operationOf: () => undefined, wantsArrival: (node) => node === 'n3' },
    });
    expect(lines).toEqual(['message n1→n3 copy brings']);
  });
});

describe('the reason for a lost message', () => {
  test('is a partition', async () => {
    const { lines, messages } = await trace({
      before: ({ faults }) => void faults.partition([['n1', 'n3']]),
    });
    expect(lines).toContain('message n1→n3 copy cut');
    expect(lines).toContain('message n1→n2 copy');
    expect(messages.find(({ lost }) => lost)?.arrivedAt).toBeDefined();
  });

  test('is random loss', async () => {
    const { lines } = await trace({ over: { network: { ...plan.network, loss: 1 } } });
    expect(lines).toEqual([
      'request c0→n1 store',
      'message n1→n2 copy dropped',
      'message n1→n3 copy dropped',
      'reply n1→c0 store_ok',
    ]);
  });

  test('is corruption', async () => {
    const { lines } = await trace({
      before: ({ faults }) => void faults.impair([['n1', 'n2']], { corruption: 1 }),
    });
    expect(lines).toContain('message n1→n2 copy damaged');
  });

  test('is a receiver that is down', async () => {
    const { lines } = await trace({ before: ({ faults }) => void faults.kill(['n2'], 'kept') });
    expect(lines).toContain('message n1→n2 copy down');
  });
});

test('a message held by a clogged link arrives when the link is released', async () => {
  const { lines, messages } = await trace({
    before: ({ faults }) => void faults.impair([['n1', 'n2']], { clogged: 'at-once' }),
    after: ({ faults }) => void faults.impair([['n1', 'n2']], { clogged: false }),
  });
  expect(lines.filter((line) => line.includes('n1→n2'))).toEqual(['message n1→n2 copy']);
  const held = messages.find(({ to }) => to === 'n2');
  expect(held?.sentAt).toBeLessThan(10e6);
  expect(held?.arrivedAt).toBe(100e6);
});

test('a message in flight has no arrival time and is not lost', async () => {
  const { messages } = await trace({
    before: ({ faults }) => void faults.impair([['n1', 'n2']], { clogged: 'at-once' }),
  });
  const held = messages.find(({ to }) => to === 'n2');
  expect(held).toBeDefined();
  expect(held).not.toHaveProperty('arrivedAt');
  expect(held).not.toHaveProperty('lost');
});

test('the trace ends at the given time', async () => {
  const { messages } = await trace();
  const arrival = messages.find(({ to }) => to === 'n1')?.arrivedAt ?? NaN;
  const { lines } = await trace({ wanted: { until: arrival } });
  expect(lines).toEqual(['request c0→n1 store']);
});

describe('a node that is paused, slow or killed', () => {
  test('a paused node receives a message after its pause, and the write belongs to that message', async () => {
    const { lines, messages } = await trace({
      wanted: { wantsArrival: () => true },
      before: ({ faults }) => void faults.pause(['n2']),
      after: ({ faults }) => void faults.resume(['n2']),
    });
    expect(lines).toContain('message n1→n2 copy brings');
    expect(messages.find(({ to }) => to === 'n2')?.arrivedAt).toBe(100e6);
  });

  test("a paused node's later messages belong to the request that it received before", async () => {
    const { lines } = await trace({
      before: ({ faults }) => void faults.pause(['n1']),
      after: ({ faults }) => void faults.resume(['n1']),
    });
    expect(lines).toEqual([
      'request c0→n1 store',
      'message n1→n2 copy',
      'message n1→n3 copy',
      'reply n1→c0 store_ok',
    ]);
  });

  test('a slow node receives a message late', async () => {
    const calm = await trace({ wanted: { wantsArrival: () => true } });
    const { lines, messages } = await trace({
      wanted: { wantsArrival: () => true },
      before: ({ faults }) => void faults.machines?.slow(['n2'], 40),
    });
    const arrivalAtN2 = (all: typeof messages) => all.find(({ to }) => to === 'n2')?.arrivedAt ?? NaN;
    expect(lines).toContain('message n1→n2 copy brings');
    expect(arrivalAtN2(messages) - arrivalAtN2(calm.messages)).toBe(40e6);
  });

  test('a node that is killed while paused never received its queued messages', async () => {
    const { messages } = await trace({
      before: ({ faults }) => void faults.pause(['n2']),
      after: ({ faults }) => void faults.kill(['n2'], 'kept'),
    });
    expect(messages.find(({ to }) => to === 'n2')).not.toHaveProperty('arrivedAt');
  });
});

describe('a lost request', () => {
  test('the trace has a request to a node that was down when it was sent', async () => {
    const { lines } = await trace({ before: ({ faults }) => void faults.kill(['n1'], 'kept') });
    expect(lines).toEqual(['request c0→n1 store down']);
  });

  test('the trace has a request whose node restarted while it was in flight', async () => {
    const { lines } = await trace({
      after: () => {},
      before: (simulation) => {
        simulation.after(0.5, () => {
          void simulation.faults.kill(['n1'], 'kept');
          void simulation.faults.restart(['n1']);
        });
      },
    });
    expect(lines).toEqual(['request c0→n1 store down']);
  });
});
