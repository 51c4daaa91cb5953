import { describe, expect, test } from 'vitest';
import type { MachinePort, RequestResult } from '../../../src/api/cluster.js';
import type { StartReplica } from '../../../src/api/host.js';
import { RecordLog } from '../../../src/cluster/replica/record-log.js';
import { Simulation, type SimulationPlan } from '../../../src/cluster/simulation/simulation.js';

const plan: SimulationPlan = {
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

/** Stores strings in a log, returns them, counts pings from other nodes, and crashes on demand. */
const keeper: StartReplica = (host, { acceptsCorrupted = false }) => {
  const log = new RecordLog<string>(host, 'log');
  const kept = log.recover();
  let pings = 0;
  return {
    acceptsCorrupted: acceptsCorrupted as boolean,
    receive(from, { type, msg_id, text }) {
      const reply = (more: object): void =>
        host.send(from, { type: `${type}_ok`, in_reply_to: msg_id, ...more });
      if (type === 'ping') pings++;
      if (type === 'ping all')
        for (let count = 0; count < 100; count++) host.send('n2', { type: 'ping', text: 'x' });
      if (type === 'crash') throw new Error('invariant violated');
      if (type === 'what') reply({ kept: [...kept], pings });
      if (type !== 'keep') return;
      kept.push(text as string);
      log.append(text as string);
      log.sync(() => reply({}));
    },
  };
};

class World {
  readonly simulation: Simulation;
  readonly machines: MachinePort;
  readonly logs: string[] = [];
  readonly crashes: string[] = [];

  constructor(over: Partial<SimulationPlan> = {}) {
    this.simulation = new Simulation({ ...plan, ...over }, keeper, {
      onLog: (node, _at, text) => this.logs.push(`${node}: ${text.split('\n')[0]}`),
    });
    this.simulation.onCrash((node, reason) => this.crashes.push(`${node}: ${reason}`));
    this.machines = this.simulation.faults.machines as MachinePort;
    void this.simulation.start();
  }

  async request(node: string, body: { type: string; text?: string }): Promise<unknown> {
    let result: RequestResult | undefined;
    await this.simulation.run((finish) =>
      this.simulation.request('c', node, body, 1_000, (response) => {
        result = response;
        finish();
      }),
    );
    return result?.kind === 'reply' ? (result.body['kept'] ?? result.body.type) : result?.kind;
  }

  keep = (text: string) => this.request('n1', { type: 'keep', text });
  what = (node = 'n1') => this.request(node, { type: 'what' });

  /** Kills n1, calls `action`, restarts n1, and returns the strings that it recovers. */
  async meanwhile(action: () => void): Promise<unknown> {
    void this.simulation.faults.kill(['n1'], 'kept');
    action();
    void this.simulation.faults.restart(['n1']);
    return this.what();
  }

  /** Returns the number of pings that n2 has received. */
  pings = async (): Promise<number> => {
    let count = -1;
    await this.simulation.run((finish) =>
      this.simulation.request('c', 'n2', { type: 'what' }, 1_000, (response) => {
        if (response.kind === 'reply') count = response.body['pings'] as number;
        finish();
      }),
    );
    return count;
  };

  pass = (ms: number) => this.simulation.run((finish) => this.simulation.after(ms, finish));
}

describe('disk faults', () => {
  test('a node exits if it writes to a full disk, and restarts when the disk is healed', async () => {
    const world = new World();
    await world.keep('a');
    void world.simulation.faults.failDisk(['n1'], 'full');
    expect(await world.what()).toEqual(['a']);
    expect(await world.keep('b')).toBe('reset');
    expect(await world.what()).toBe('refused');
    expect(world.logs).toContain('n1: exited: ENOSPC: log: no space left on device');
    void world.simulation.faults.healDisk(['n1']);
    expect(await world.what()).toEqual(['a']);
    expect(world.crashes).toEqual([]);
  });

  test('a failed fsync loses the unsynced data', async () => {
    const world = new World();
    await world.keep('a');
    // The request arrives after 1 ms, and its fsync completes after 2 ms.
    world.simulation.after(1.5, () => void world.simulation.faults.failDisk(['n1'], 'error'));
    expect(await world.keep('b')).toBe('reset');
    void world.simulation.faults.healDisk(['n1']);
    expect(await world.what()).toEqual(['a']);
  });

  test('a disk whose fsync lies loses acknowledged data in a power failure', async () => {
    const world = new World();
    await world.keep('a');
    void world.simulation.faults.failDisk(['n1'], 'lying');
    expect(await world.keep('b')).toBe('keep_ok');
    expect(await world.what()).toEqual(['a', 'b']);
    void world.simulation.faults.kill(['n1'], 'lost');
    void world.simulation.faults.healDisk(['n1']);
    void world.simulation.faults.restart(['n1']);
    expect(await world.what()).toEqual(['a']);
    expect(await world.keep('c')).toBe('keep_ok');
    void world.simulation.faults.kill(['n1'], 'lost');
    void world.simulation.faults.restart(['n1']);
    expect(await world.what()).toEqual(['a', 'c']);
  });

  test('a slow disk delays fsync until it is healed', async () => {
    const { simulation, keep } = new World();
    const keepMs = async (text: string): Promise<number> => {
      const beganAt = simulation.now();
      expect(await keep(text)).toBe('keep_ok');
      return (simulation.now() - beganAt) / 1e6;
    };
    const baselineMs = await keepMs('a');
    void simulation.faults.slowDisk?.(['n1'], 200);
    expect(await keepMs('b')).toBeCloseTo(baselineMs + 200);
    void simulation.faults.slowDisk?.(['n1'], 0);
    expect(await keepMs('c')).toBeCloseTo(baselineMs);
  });

  test('a disk can be restored from a backup or wiped', async () => {
    const world = new World();
    await world.keep('a');
    const { faults } = world.simulation;
    void faults.disks?.copy(['n1']);
    await world.keep('b');
    expect(await world.meanwhile(() => {})).toEqual(['a', 'b']);
    expect(await world.meanwhile(() => void faults.disks?.restore(['n1']))).toEqual(['a']);
    expect(await world.meanwhile(() => void faults.disks?.wipe(['n1']))).toEqual([]);
  });

  test('after a bit flip, a node either fails to start or has lost its last records', async () => {
    const seen = new Set<string>();
    for (let seed = 0; seed < 30; seed++) {
      const world = new World({ seed: `flip ${seed}` });
      for (const text of ['a', 'b', 'c']) await world.keep(text);
      const left = await world.meanwhile(
        () => void world.simulation.faults.disks?.corrupt?.('n1', { damage: 'bit-flip', seed: 0 }),
      );
      seen.add(JSON.stringify(left));
      if (left === 'refused')
        expect(world.logs.at(-1)).toMatch(/exited: DAMAGED: log: the record at byte \d+/);
    }
    // A node that starts has a prefix of the strings.
    expect(['"refused"', '[]', '["a"]', '["a","b"]', '["a","b","c"]']).toEqual(
      expect.arrayContaining([...seen]),
    );
    expect(seen).toContain('"refused"');
    expect(seen).toContain('["a","b"]');
  });
});

test('a slow node takes time for each message, and drains its queue immediately when it is healed', async () => {
  const world = new World();
  world.machines.slow(['n2'], 10);
  void world.request('n1', { type: 'ping all' });
  await world.pass(200);
  world.machines.slow(['n2'], 0);
  expect(await world.pings()).toBe(100);
  world.machines.slow(['n2'], 20);
  const before = world.simulation.now();
  await world.pings();
  expect((world.simulation.now() - before) / 1e6).toBeCloseTo(22, 0);
});

test('an error in a replica crashes only its node', async () => {
  const world = new World();
  expect(await world.request('n1', { type: 'crash' })).toBe('reset');
  expect(world.crashes).toEqual(['n1: invariant violated']);
  expect(world.logs).toContain('n1: exited: Error: invariant violated');
  expect(await world.what('n2')).toEqual([]);
  void world.simulation.faults.restart(['n1']);
  expect(await world.what()).toEqual([]);
});

test('a link in two partitions works again when both are healed', async () => {
  const world = new World();
  const { faults } = world.simulation;
  const cut = [['n1', 'n2']] as const;
  const pingAll = async (): Promise<void> => {
    void world.request('n1', { type: 'ping all' });
    await world.pass(50);
  };
  void faults.partition(cut);
  void faults.partition(cut);
  void faults.heal(cut);
  await pingAll();
  expect(await world.pings()).toBe(0);
  void faults.heal(cut);
  await pingAll();
  expect(await world.pings()).toBe(100);
});

test('a replica receives corrupted messages only if it skips checksums', async () => {
  const receivedWith = async (acceptsCorrupted: boolean): Promise<number> => {
    const world = new World({ options: { acceptsCorrupted } });
    void world.simulation.faults.impair([['n1', 'n2']], { corruption: 1 });
    void world.request('n1', { type: 'ping all' });
    await world.pass(50);
    return world.pings();
  };
  expect(await receivedWith(false)).toBe(0);
  const accepted = await receivedWith(true);
  expect(accepted).toBeGreaterThan(0);
  expect(accepted).toBeLessThan(60);
});
