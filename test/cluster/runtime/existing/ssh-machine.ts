import { spawn } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import ssh2 from 'ssh2';

/** A server that stores registers in a directory that all nodes share, so writes are immediately visible everywhere. */
const store = `
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [host, port, folder] = process.argv.slice(2);
let writes = 0;
createServer(async (request, response) => {
  const file = folder + '/' + encodeURIComponent(request.url);
  if (request.method === 'PUT') {
    let body = '';
    for await (const chunk of request) body += chunk;
    const draft = folder + '/' + host + '.' + writes++;
    writeFileSync(draft, body);
    renameSync(draft, file);
    response.end();
    return;
  }
  try {
    response.end(readFileSync(file));
  } catch {
    response.end('null');
  }
}).listen(port, host);
`;

/** A fake `sudo`, which runs the commands that the tests need and records each one. */
const sudo = `#!/bin/sh
echo "$HOST $*" >> "$FOLDER/deeds"
test -e "$FOLDER/broken" && { echo "no right to do that" >&2; exit 1; }
case "$*" in
  "systemctl start kv")
    "$NODE" "$FOLDER/store.mjs" "$HOST" "$PORT" "$FOLDER/data" > /dev/null 2>&1 &
    echo $! > "$FOLDER/$HOST.pid" ;;
  "systemctl kill -s "*" kv") kill -s "$4" "$(cat "$FOLDER/$HOST.pid")" ;;
  "iptables -"[AD]" INPUT -s "*" -j DROP") ;;
  *) echo "unknown: $*" >&2; exit 2 ;;
esac
`;

/** A fake machine with its own loopback address. */
export interface Machine {
  readonly host: string;
  readonly port: number;
  /** Runs a command on the machine. Resolves with its exit code. */
  readonly run: (command: string) => Promise<number>;
  readonly stop: () => Promise<void>;
}

/** Writes the files that all machines share, and an `ssh` wrapper that reaches them. */
export function prepareMachines(folder: string, sshPort: number): void {
  for (const name of ['bin', 'sbin', 'data']) mkdirSync(join(folder, name));
  writeFileSync(join(folder, 'store.mjs'), store);
  const { private: key } = ssh2.utils.generateKeyPairSync('ed25519');
  writeFileSync(join(folder, 'key'), key, { mode: 0o600 });
  writeFileSync(
    join(folder, 'config'),
    `Port ${sshPort}\nUser tester\nIdentityFile ${folder}/key\nIdentitiesOnly yes\nBatchMode yes\nStrictHostKeyChecking no\nUserKnownHostsFile /dev/null\nLogLevel ERROR\n`,
  );
  for (const [file, text] of [
    ['sbin/sudo', sudo],
    ['bin/ssh', `#!/bin/sh\nPATH=\${PATH#*:} exec ssh -F "${folder}/config" "$@"\n`],
  ] as const) {
    writeFileSync(join(folder, file), text);
    chmodSync(join(folder, file), 0o755);
  }
}

/** Starts a machine's SSH server. Its store is started separately, by a command. */
export async function startMachine(
  folder: string,
  { host, port, sshPort }: { host: string; port: number; sshPort: number },
): Promise<Machine> {
  const env = {
    ...process.env,
    ...{ FOLDER: folder, HOST: host, PORT: String(port), NODE: process.execPath },
    PATH: `${join(folder, 'sbin')}:${process.env['PATH']}`,
  };
  const start = (command: string) =>
    spawn('sh', ['-c', command], { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const { private: hostKey } = ssh2.utils.generateKeyPairSync('ed25519');
  const known = ssh2.utils.parseKey(readFileSync(join(folder, 'key')));
  if (known instanceof Error) throw known;
  const server = new ssh2.Server({ hostKeys: [hostKey] }, (connection) => {
    connection.on('error', () => {});
    connection.on('authentication', (context) => {
      // The client first queries whether its key is acceptable, and then signs with it.
      const isOurs = context.method === 'publickey' && context.key.data.equals(known.getPublicSSH());
      const { blob, signature, hashAlgo } = context as ssh2.PublicKeyAuthContext;
      if (isOurs && (!signature || known.verify(blob as Buffer, signature, hashAlgo) === true))
        context.accept();
      else context.reject(['publickey']);
    });
    connection.on('session', (accept) => {
      accept().on('exec', (acceptCommand, _, { command }) => {
        const channel = acceptCommand();
        const child = start(command);
        child.stderr.on('data', (text: Buffer) => channel.stderr.write(text));
        child.on('close', (code) => {
          channel.exit(code ?? 255);
          channel.end();
        });
      });
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(sshPort, host, resolve);
  });
  return {
    host,
    port,
    run: (command) => new Promise((resolve) => start(command).on('close', (code) => resolve(code ?? 255))),
    stop: () => new Promise((resolve) => server.close(() => resolve())),
  };
}
