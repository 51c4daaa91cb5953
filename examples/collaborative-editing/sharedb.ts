import { defineTarget, Refused, server } from 'splitbrain';

/**
 * Texts of ShareDB, which puts edits in order on a server (operational transformation). Its own storage in memory does not
 * survive the end of the first node.
 */
export default defineTarget({
  name: 'sharedb',
  claims: ['intention-preservation'],
  operations: ['read', 'type', 'erase'],
  defaults: { workload: 'text', faults: ['partition', 'pause', 'slow-link'] },
  nodes: server({
    ports: ['client', 'documents'],
    command: ({ host, ports, nodes: [first] }) => [
      ...['node', 'sharedb-node.mjs', host, ports['client'] ?? 0, ports['documents'] ?? 0],
      `${first?.host}:${first?.ports['documents']}`,
    ],
  }),
  client: ({ url }) => {
    const ask = async (type: string, key: string, value: unknown, signal: AbortSignal): Promise<unknown> => {
      const answer = await fetch(url, { method: 'POST', body: JSON.stringify({ type, key, value }), signal });
      const body: unknown = await answer.json();
      if (!answer.ok) throw new Error(String(body));
      if (type === 'erase' && body === null) throw new Refused('there is nothing to erase');
      return body;
    };
    return {
      read: (key, value, { signal }) => ask('read', key, value, signal),
      type: (key, value, { signal }) => ask('type', key, value, signal),
      erase: (key, value, { signal }) => ask('erase', key, value, signal),
    };
  },
});
