import { type Body, defaultClient, defineTarget, type Host, type Replica } from 'splitbrain';

/** A node. The first is the primary: it has every write on its disk, and the others ask it before they answer a read. */
function start(host: Host, { bugs }: { readonly bugs: readonly string[] }): Replica {
  const primary = host.nodes[0] as string;
  const values = new Map<string, unknown>();

  // A crash may leave half a line at the end; that write was never acknowledged.
  const log = host.disk.read('log');
  const whole = log.lastIndexOf('\n') + 1;
  host.disk.truncate('log', whole);
  for (const line of log.slice(0, whole).split('\n').filter(Boolean)) {
    const { key, value } = JSON.parse(line) as { key: string; value: unknown };
    values.set(key, value);
  }

  const receive = (from: string, { type, key, value, msg_id: id, reader }: Body): void => {
    const name = key as string;
    const answer = (more: object): void => host.send(from, { type: `${type}_ok`, in_reply_to: id, ...more });
    if (type === 'write') {
      host.disk.append('log', `${JSON.stringify({ key, value })}\n`);
      host.disk.sync('log', () => {
        values.set(name, value);
        for (const node of host.nodes.slice(1)) host.send(node, { type: 'copy', key, value });
        answer({});
      });
    } else if (type === 'copy') {
      values.set(name, value);
    } else if (type === 'read' && (host.id === primary || bugs.includes('stale-read'))) {
      answer({ value: values.get(name) ?? null });
    } else if (type === 'read') {
      host.send(primary, { type: 'ask', key, reader: [from, id] });
    } else if (type === 'ask') {
      host.send(from, { type: 'told', value: values.get(name) ?? null, reader });
    } else if (type === 'told') {
      const [client, question] = reader as [string, number];
      host.send(client, { type: 'read_ok', in_reply_to: question, value });
    }
  };
  return { receive };
}

export default defineTarget({
  name: 'key-value',
  summary: 'one primary takes the writes, and the others ask it before they answer a read',
  start,
  claims: ['linearizability'],
  bugs: [{ name: 'stale-read', summary: 'a node answers reads from its own copy', causes: ['stale-read'] }],
  // Writes go to the primary, reads to any node.
  connect: ({ nodes }) => ({
    invoke: (operation, ask, done) =>
      defaultClient().invoke(
        operation.f === 'write' ? { ...operation, node: nodes[0] as string } : operation,
        ask,
        done,
      ),
  }),
});
