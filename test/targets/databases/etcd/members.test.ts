import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import type { ServerContext } from '../../../../src/api/server.js';
import { members } from '../../../../targets/databases/etcd/target.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Starts the first of two members. Returns the contexts of both, and a log of membership changes. */
async function cluster() {
  const known = [
    { ID: '11', peerURLs: ['http://10.0.0.1:7001'] },
    { ID: '12', peerURLs: ['http://10.0.0.2:7003'] },
  ];
  const changes: unknown[] = [];
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      const what = request.url?.replace('/v3/cluster/member/', '');
      if (what !== 'list') changes.push([what, body]);
      if (what === 'remove') known.pop();
      response.end(JSON.stringify({ members: known }));
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const nodes = [
    { id: 'n1', host: '10.0.0.1', ports: { client: 7000, peer: 7001 } },
    { id: 'n2', host: '10.0.0.2', ports: { client: 7002, peer: 7003 } },
  ];
  const endpointOf = (id: string) =>
    ({
      id,
      nodes,
      host: '127.0.0.1',
      port: (server.address() as AddressInfo).port,
    }) as unknown as ServerContext;
  return { member: endpointOf('n1'), other: endpointOf('n2'), changes };
}

test('a member is identified by its advertised peer URL, and removing or adding it is idempotent', async () => {
  const { member, other, changes } = await cluster();
  await members.add(other, member);
  expect(changes).toEqual([]);
  await members.remove(other, member);
  await members.remove(other, member);
  expect(changes).toEqual([['remove', { ID: '12' }]]);
  await members.add(other, member);
  expect(changes.at(-1)).toEqual(['add', { peerURLs: ['http://10.0.0.2:7003'] }]);
});
