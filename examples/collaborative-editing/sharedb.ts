import { defineTarget, Refused, server } from 'splitbrain';

/**
 * Collaborative text with ShareDB, which orders edits on a server (operational transformation). Its in-memory storage does
 * not survive a restart of the first node.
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
    const send = async (type: string, key: string, value: unknown, signal: AbortSignal): Promise<unknown> => {
      const response = await fetch(url, {
        method: 'POST',
        body: JSON.stringify({ type, key, value }),
        signal,
      });
      const body: unknown = await response.json();
      if (!response.ok) throw new Error(String(body));
      if (type === 'erase' && body === null) throw new Refused('there is nothing to erase');
      return body;
    };
    return {
      read: (key, value, { signal }) => send('read', key, value, signal),
      type: (key, value, { signal }) => send('type', key, value, signal),
      erase: (key, value, { signal }) => send('erase', key, value, signal),
    };
  },
});
