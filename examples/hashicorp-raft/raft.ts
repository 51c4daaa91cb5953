import { defineTarget, Redirect, server, z } from 'splitbrain';

async function send(url: string, request: RequestInit): Promise<unknown> {
  const response = await fetch(url, request);
  const body = await response.text();
  // A follower refuses the request, and names the leader if it knows one.
  if (response.status === 421) throw new Redirect(body);
  if (!response.ok) throw new Error(`HTTP ${response.status}: ${body}`);
  return JSON.parse(body);
}

const leaderAt = async (address: string, signal?: AbortSignal): Promise<string> =>
  (await fetch(`http://${address}/`, { signal: signal ?? null })).text();

export default defineTarget({
  name: 'hashicorp-raft',
  claims: ['linearizability'],
  options: z.strictObject({ localReads: z.boolean().default(false), noSync: z.boolean().default(false) }),
  defaults: { nodes: 3, faults: ['partition', 'clock', 'power-loss'], timeLimitMs: 20_000 },
  nodes: server({
    install: ['env', 'CGO_ENABLED=0', 'GOOS=linux', 'go', 'build', '-o', 'kv', '.'],
    dockerfile: 'Dockerfile',
    dataDir: '/data',
    ports: { http: 8080, raft: 7000 },
    args: ({ id, nodes, options }) => [
      `-id=${id}`,
      `-members=${nodes.map((node) => `${node.id}=${node.host}:7000`).join(',')}`,
      `-local-reads=${options['localReads'] === true}`,
      `-no-sync=${options['noSync'] === true}`,
    ],
    joined: async ({ address }) => (await leaderAt(address)) !== '',
    joinTimeoutMs: 20_000,
    leader: ({ address }, { signal }) => leaderAt(address, signal),
  }),
  client: ({ url }) => ({
    read: (key, _, { signal }) => send(`${url}/${key}`, { signal }),
    write: async (key, value, { signal }) => {
      await send(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value), signal });
    },
  }),
});
