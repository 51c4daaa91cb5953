import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, test } from 'vitest';
import { claimPorts } from '../../../../src/cluster/network/proxy/claim-ports.js';

test('claimPorts returns distinct ports on which a server can listen', async () => {
  const { ports } = await claimPorts(20);
  expect(new Set(ports).size).toBe(20);
  for (const port of ports) {
    expect(port).toBeGreaterThanOrEqual(10_000);
    // Linux's default ephemeral port range starts here.
    expect(port).toBeLessThan(32_768);
    const server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening');
    server.close();
  }
});

test('concurrent claims never share a port, even though nothing listens on them', async () => {
  // Each claim needs more than one block of ports.
  const claims = await Promise.all(Array.from({ length: 6 }, () => claimPorts(150)));
  const all = claims.flatMap(({ ports }) => ports);
  expect(all).toHaveLength(900);
  expect(new Set(all).size).toBe(900);
  for (const claim of claims) claim.release();
});

test('claimPorts throws if there are not enough free ports, and releases what it had claimed', async () => {
  await expect(claimPorts(30_000)).rejects.toThrow('Cannot find 30000 free ports');
  const claim = await claimPorts(1);
  expect(claim.ports).toHaveLength(1);
  claim.release();
});
