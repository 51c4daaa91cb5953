// The behavior that the proxy and the packet filter have in common, as real servers see it.

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { OpenClient } from '../../../src/api/client-functions.js';
import { CLIENTS, type Cluster, type Link } from '../../../src/api/cluster.js';
import type { LinkCounters } from '../../../src/api/monitor.js';
import type { ServerDefinition } from '../../../src/api/server.js';
import { createServerCluster, createServerContainers } from '../clusters.js';
import { describeWithDocker } from '../runtime/docker/with-docker.js';

const patiently = { timeout: 30_000 };

function networkTests(create: typeof createServerCluster): void {
  const dir = mkdtempSync(join(tmpdir(), 'splitbrain-network-'));
  const definition: ServerDefinition = {
    command: ({ id, nodes }) => [process.execPath, 'gossip.mjs', id, JSON.stringify(nodes)],
    ports: ['main', 'gossip/udp'],
  };
  /** A read connects, has its own link reset, and fails with the resulting error. */
  const client: OpenClient = ({ host, port, node }) => ({
    async read() {
      const socket = connect(port, host);
      await once(socket, 'data');
      await Promise.all([once(socket, 'close'), cluster.faults.resetConnections?.([[node, CLIENTS]])]);
    },
  });
  const cluster: Cluster = create({
    ...{ definition, client, nodes: ['n1', 'n2', 'n3'], options: {}, bugs: [], dir },
    cwd: join(import.meta.dirname, 'fixtures'),
  });
  const { faults } = cluster;
  const counters = async (...links: Link[]) => (await cluster.monitor?.links(links)) as LinkCounters;
  const count = (node: string, line: string): number =>
    readFileSync(join(dir, 'logs', `${node}.log`), 'utf8').split(line).length - 1;
  const untilMore = (node: string, line: string, more = 1): Promise<void> =>
    expect.poll(() => count(node, line), patiently).toBeGreaterThanOrEqual(count(node, line) + more);

  beforeAll(() => cluster.start());
  afterAll(async () => {
    await cluster.stop();
    rmSync(dir, { recursive: true });
  });

  test('datagrams come from the addresses that a node knows, and a partition drops one direction', async () => {
    await untilMore('n1', 'ack from n2');
    await faults.partition([['n2', 'n1']]);
    // By then, earlier output has reached the log.
    await untilMore('n1', 'ack from n3', 3);
    const acknowledged = count('n1', 'ack from n2');
    await untilMore('n1', 'ack from n3', 3);
    expect(count('n1', 'ack from n2')).toBe(acknowledged);
    expect((await counters(['n2', 'n1'])).dropped).toBeGreaterThan(0);
    expect((await counters(['n1', 'n2'], ['n3', 'n1'])).dropped).toBe(0);
    await faults.heal([['n2', 'n1']]);
    await untilMore('n1', 'ack from n2');
    expect(count('n1', 'ack from undefined')).toBe(0);
  });

  test('a reset reaches both ends of idle connections between two nodes, which can then reconnect', async () => {
    const both: Link[] = [
      ['n1', 'n2'],
      ['n2', 'n1'],
    ];
    const seen = (line: (other: string) => string): number[] =>
      both.map(([node, other]) => count(node, line(other)));
    await expect.poll(() => seen((other) => `connected to ${other}`), patiently).toEqual([1, 1]);
    await faults.resetConnections?.(both);
    expect((await counters(...both)).resets).toBe(2);
    await expect.poll(() => seen((other) => `connection to ${other}: ECONNRESET`), patiently).toEqual([1, 1]);
    await expect.poll(() => seen((other) => `connected to ${other}`), patiently).toEqual([2, 2]);
    expect(count('n1', 'connection to n3: ECONNRESET')).toBe(0);
  });

  test("resetting a node's client link leaves the connections of its peers alone", async () => {
    await expect.poll(() => count('n1', 'connected to n3'), patiently).toBe(1);
    const ended = await new Promise((resolve) =>
      cluster.request('c0', 'n3', { type: 'read', key: 'x', process: 0 }, patiently.timeout, resolve),
    );
    expect(JSON.stringify(ended)).toContain('ECONNRESET');
    expect((await counters(['n3', CLIENTS])).resets).toBe(1);
    await untilMore('n1', 'ack from n3', 3);
    expect(count('n1', 'connection to n3: ECONNRESET')).toBe(0);
  });
}

describe('the proxy', () => networkTests(createServerCluster));
describeWithDocker('the packet filter', () => networkTests(createServerContainers));
