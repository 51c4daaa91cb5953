import { defineTarget, Refused, server, z } from 'splitbrain';

async function ask(url: string, request: RequestInit): Promise<unknown> {
  const answer = await fetch(url, request);
  const body: unknown = await answer.json();
  // The primary was down when a backup asked it: nothing was written.
  if (answer.status === 503) throw new Refused(String(body));
  if (!answer.ok) throw new Error(`HTTP ${answer.status}: ${String(body)}`);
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
    read: (key, _, { signal }) => ask(`${url}/${key}`, { signal }),
    write: async (key, value, { signal }) => {
      await ask(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value), signal });
    },
  }),
});
