import { expect, test, vi } from 'vitest';
import type { FaultPort } from '../../../src/api/cluster.js';
import { FaultNotAppliedError } from '../../../src/api/fault.js';
import type { ServerContext, ServerDefinition } from '../../../src/api/server.js';
import type { Joins } from '../../../src/cluster/servers/kept-nodes.js';
import { operatorOf } from '../../../src/cluster/servers/operator.js';

/** Returns the faults of three servers with these commands, and a list that grows by all that is done to them. */
function operated(definition: Pick<ServerDefinition, 'promote' | 'members' | 'joined' | 'joinTimeoutMs'>) {
  const done: string[] = [];
  const joins: Joins = new Map();
  const note = (what: string) => async (nodes: readonly string[]) => {
    if (nodes.length > 0) done.push(`${what} ${nodes.join(' ')}`);
  };
  const faults = {
    nodes: ['n1', 'n2', 'n3'],
    kill: note('kill'),
    shutDown: note('shut down'),
    restart: note('start'),
    disks: { wipe: note('wipe') },
  } as unknown as FaultPort;
  const placeOf = (id: string) => ({ id }) as ServerContext;
  const { signal } = new AbortController();
  const operator = operatorOf({ definition, faults, placeOf, joins, signal });
  const port = operator.faults as FaultPort & Required<Pick<FaultPort, 'promote' | 'changeMembers'>>;
  return { ...operator, port, done, joins };
}

test('nodes that an operator has stopped stay down until the fault ends, whatever other faults do', async () => {
  const { port, done } = operated({ promote: async (_, { others, stop }) => stop(others.slice(0, 1)) });
  const follow = await port.promote('n2');
  await port.restart(['n1', 'n3']);
  expect(done).toEqual(['shut down n1', 'start n3']);
  await follow();
  expect(done.at(-1)).toBe('start n1');
});

test('nodes that rejoin begin anew, and are told whom they join', async () => {
  const { port, done, joins } = operated({
    promote:
      async (_, { others, rejoin }) =>
      () =>
        rejoin(others.slice(0, 1)),
  });
  const follow = await port.promote('n3');
  expect(done).toEqual([]);
  await follow();
  expect(done).toEqual(['kill n1', 'wipe n1', 'start n1']);
  expect(Object.fromEntries(joins)).toEqual({ n1: ['n3'], n3: [] });
});

test('where no node could be promoted, those that were stopped for it come back', async () => {
  const { port, done } = operated({
    async promote(_, { others, stop }) {
      await stop(others);
      throw new Error('it has fallen behind');
    },
  });
  await expect(port.promote('n2')).rejects.toThrow('it has fallen behind');
  expect(done).toEqual(['shut down n1 n3', 'start n1 n3']);
});

test('nobody is promoted while the others do not follow the last one yet', async () => {
  const { port } = operated({ promote: async () => {} });
  const follow = await port.promote('n2');
  await expect(port.promote('n3')).rejects.toThrow('do not follow the last leader yet');
  await follow();
  await port.promote('n3');
});

test('a command that throws at once is refused, and the next one may try', async () => {
  let isFirst = true;
  const { port } = operated({
    promote: () => {
      if (!isFirst) return Promise.resolve();
      isFirst = false;
      throw new Error('there is no such program');
    },
  });
  await expect(port.promote('n2')).rejects.toThrow('there is no such program');
  await port.promote('n2');
});

test('an operator who has given up ends no nodes any more, and waits no longer for followers', async () => {
  vi.useFakeTimers();
  try {
    const { port, done } = operated({
      async promote(_, { others, stop }) {
        await new Promise((resolve) => setTimeout(resolve, 31_000));
        await stop(others);
      },
    });
    const refused = expect(port.promote('n2')).rejects.toThrow('n2 did not lead within 30 s');
    await vi.advanceTimersByTimeAsync(32_000);
    await refused;
    expect(done).toEqual([]);

    const endless = operated({ promote: async () => () => new Promise(() => {}), joinTimeoutMs: 1_000 });
    const follow = await endless.port.promote('n3');
    const ended = expect(follow()).rejects.toThrow('did not follow n3 within 31 s');
    await vi.advanceTimersByTimeAsync(31_000);
    await ended;
  } finally {
    vi.useRealTimers();
  }
});

/** Commands that change a list of members, of which the first one cannot be reached. */
function memberCommands(done: string[]) {
  const change =
    (what: string) =>
    async ({ id }: ServerContext, member: ServerContext): Promise<void> => {
      if (member.id === 'n1') throw new Error('n1 is silent');
      done.push(`${member.id}: ${what} ${id}`);
    };
  return { remove: change('remove'), add: change('add') };
}

test('members are removed and added by the others, one after the other, and begin anew', async () => {
  const asked: string[] = [];
  const { port, done, joins, hasTaken } = operated({ members: memberCommands(asked) });
  const changeBack = port.changeMembers(['n1', 'n3']);
  await vi.waitFor(() => expect(done).toEqual(['kill n2', 'wipe n2']));
  expect(asked).toEqual(['n3: remove n2']);
  // A fault that ends does not start it.
  await port.restart(['n2']);
  expect([done.length, hasTaken('n2'), hasTaken('n1')]).toEqual([2, true, false]);
  await changeBack();
  expect(asked.at(-1)).toBe('n3: add n2');
  expect(done[2]).toBe('start n2');
  expect(joins.get('n2')).toEqual(['n1', 'n3']);
  expect(hasTaken('n2')).toBe(false);
});

test('a new member that does not work together with the others is waited for again, but not emptied again', async () => {
  let hasJoined = false;
  const { port, done } = operated({
    members: { remove: async () => {}, add: async () => {} },
    joined: () => hasJoined,
    joinTimeoutMs: 50,
  });
  const changeBack = port.changeMembers(['n1', 'n2']);
  await vi.waitFor(() => expect(done).toContain('wipe n3'));
  await expect(changeBack()).rejects.toThrow('n3 did not work together');
  hasJoined = true;
  await changeBack();
  expect(done.filter((what) => what === 'wipe n3')).toHaveLength(1);
});

test('an operator gives up when a node cannot be added again for a long time', async () => {
  const add = async (): Promise<void> => Promise.reject(new Error('there is no quorum'));
  const { port, done } = operated({ members: { remove: async () => {}, add }, joinTimeoutMs: 100 });
  const changeBack = port.changeMembers(['n1', 'n3']);
  await vi.waitFor(() => expect(done).toContain('wipe n2'));
  const gaveUp = changeBack();
  await expect(gaveUp).rejects.toThrow('there is no quorum');
  await expect(gaveUp).rejects.not.toBeInstanceOf(FaultNotAppliedError);
});

test('a change that never succeeds has not happened, whether or not earlier ones did', async () => {
  let isRefused = false;
  const change = async (): Promise<void> => {
    if (isRefused) throw new Error('there is no such command');
  };
  const { port, done, hasTaken } = operated({ members: { remove: change, add: change } });
  const changeBack = port.changeMembers(['n1', 'n2']);
  await vi.waitFor(() => expect(done).toContain('wipe n3'));
  await changeBack();
  isRefused = true;
  const never = port.changeMembers(['n1', 'n2']);
  await new Promise(setImmediate);
  await expect(never()).rejects.toMatchObject({ cause: { message: 'there is no such command' } });
  expect(hasTaken('n3')).toBe(false);
  const same = port.changeMembers(['n1', 'n2', 'n3']);
  await expect(same()).rejects.toMatchObject({ name: 'NeverHappened', cause: undefined });
});
