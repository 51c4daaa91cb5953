import { defineTarget, existing, Refused } from 'splitbrain';

const options = ['-i', 'key', '-o', 'StrictHostKeyChecking=no', '-o', 'UserKnownHostsFile=/dev/null', '-q'];
const ssh = (host: string, command: string) => ['ssh', ...options, `root@${host}`, command];

async function ask(url: string, request: RequestInit): Promise<unknown> {
  const answer = await fetch(url, request);
  // The primary was down when a backup asked it: nothing was written.
  if (answer.status === 503) throw new Refused(await answer.text());
  if (!answer.ok) throw new Error(`HTTP ${answer.status}`);
  return answer.json();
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
    read: (key, _, { signal }) => ask(`${url}/${key}`, { signal }),
    write: async (key, value, { signal }) => {
      await ask(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value), signal });
    },
  }),
});
