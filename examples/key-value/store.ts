import { type Body, defaultClient, defineTarget, type Host, type Replica } from 'splitbrain';

/** Starts a node. The first node is the primary and persists every write. The others forward reads to it. */
function start(host: Host, { bugs }: { readonly bugs: readonly string[] }): Replica {
  const primary = host.nodes[0] as string;
  const values = new Map<string, unknown>();

  // A crash may leave a partial last line; that write was never acknowledged.
  const log = host.disk.read('log');
  const validLength = log.lastIndexOf('\n') + 1;
  host.disk.truncate('log', validLength);
  for (const line of log.slice(0, validLength).split('\n').filter(Boolean)) {
    const { key, value } = JSON.parse(line) as { key: string; value: unknown };
    values.set(key, value);
  }

  const receive = (from: string, { type, key, value, msg_id: id, reader }: Body): void => {
    const name = key as string;
    const respond = (fields: object): void =>
      host.send(from, { type: `${type}_ok`, in_reply_to: id, ...fields });
    if (type === 'write') {
      host.disk.append('log', `${JSON.stringify({ key, value })}\n`);
      host.disk.sync('log', () => {
        values.set(name, value);
        for (const node of host.nodes.slice(1)) host.send(node, { type: 'replicate', key, value });
        respond({});
      });
    } else if (type === 'replicate') {
      values.set(name, value);
    } else if (type === 'read' && (host.id === primary || bugs.includes('stale-read'))) {
      respond({ value: values.get(name) ?? null });
    } else if (type === 'read') {
      host.send(primary, { type: 'forward', key, reader: [from, id] });
    } else if (type === 'forward') {
      host.send(from, { type: 'forward_ok', value: values.get(name) ?? null, reader });
    } else if (type === 'forward_ok') {
      const [client, requestId] = reader as [string, number];
      host.send(client, { type: 'read_ok', in_reply_to: requestId, value });
    }
  };
  return { receive };
}

export default defineTarget({
  name: 'key-value',
  summary: 'a primary that accepts all writes, and backups that forward reads to it',
  start,
  claims: ['linearizability'],
  bugs: [{ name: 'stale-read', summary: 'backups serve reads locally', causes: ['stale-read'] }],
  // Writes go to the primary, reads to any node.
  connect: ({ nodes }) => ({
    invoke: (operation, send, done) =>
      defaultClient().invoke(
        operation.f === 'write' ? { ...operation, node: nodes[0] as string } : operation,
        send,
        done,
      ),
  }),
});
