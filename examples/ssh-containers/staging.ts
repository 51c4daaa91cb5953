import { defineTarget, existing, Refused } from 'splitbrain';

const options = ['-i', 'key', '-o', 'StrictHostKeyChecking=no', '-o', 'UserKnownHostsFile=/dev/null', '-q'];
const ssh = (host: string, command: string) => ['ssh', ...options, `root@${host}`, command];

async function send(url: string, request: RequestInit): Promise<unknown> {
  const response = await fetch(url, request);
  // The backup could not connect to the primary, so nothing was written.
  if (response.status === 503) throw new Refused(await response.text());
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.json();
}

export default defineTarget({
  name: 'staging',
  claims: ['linearizability'],
  nodes: existing({
    addresses: { n1: '10.99.0.11:8080', n2: '10.99.0.12:8080', n3: '10.99.0.13:8080' },
    commands: {
      kill: ({ host }) => ssh(host, 'pkill -KILL python3'),
      restart: ({ host }) => ssh(host, 'start-notes'),
      pause: ({ host }) => ssh(host, 'pkill -STOP python3'),
      resume: ({ host }) => ssh(host, 'pkill -CONT python3'),
      partition: ({ host, from }) => ssh(host, `iptables -A INPUT -s ${from.host} -j DROP`),
      heal: ({ host, from }) => ssh(host, `iptables -D INPUT -s ${from.host} -j DROP`),
    },
  }),
  client: ({ url }) => ({
    read: (key, _, { signal }) => send(`${url}/${key}`, { signal }),
    write: async (key, value, { signal }) => {
      await send(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value), signal });
    },
  }),
});
