import { defineTarget, Refused, server, z } from 'splitbrain';

async function send(url: string, request: RequestInit): Promise<unknown> {
  const response = await fetch(url, request);
  const body: unknown = await response.json();
  // The backup could not connect to the primary, so nothing was written.
  if (response.status === 503) throw new Refused(String(body));
  if (!response.ok) throw new Error(`HTTP ${response.status}: ${String(body)}`);
  return body;
}

export default defineTarget({
  name: 'notes',
  claims: ['linearizability'],
  options: z.strictObject({ reads: z.enum(['anywhere', 'primary']).default('anywhere') }),
  nodes: server({
    command: ({ address, dir, nodes, options }) => [
      ...['python3', 'notes.py', options['reads'] as string, address, dir],
      ...nodes.map((node) => node.address),
    ],
    packages: ['python3'],
  }),
  client: ({ url }) => ({
    read: (key, _, { signal }) => send(`${url}/${key}`, { signal }),
    write: async (key, value, { signal }) => {
      await send(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value), signal });
    },
  }),
});
