import { createServer, type Server, type Socket } from 'node:net';
import type { AddressInfo } from 'node:net';

/** The server's reaction to a request: a reply with an optional status, or a closed connection. */
export type Reaction = { readonly data: string; readonly status?: string } | 'hang-up';

/** The "no responders" status. */
export const NO_RESPONDERS: Reaction = { data: '', status: '503' };

/** Encodes a message to a reply subject. */
function message(subject: string, { data, status }: Exclude<Reaction, 'hang-up'>): string {
  if (status === undefined) return `MSG ${subject} 1 ${Buffer.byteLength(data)}\r\n${data}\r\n`;
  const head = `NATS/1.0 ${status}\r\n\r\n`;
  return `HMSG ${subject} 1 ${head.length} ${head.length + Buffer.byteLength(data)}\r\n${head}${data}\r\n`;
}

function serve(socket: Socket, reactTo: (subject: string) => Reaction): void {
  let pending = '';
  socket.on('error', () => {});
  socket.write(
    'INFO {"server_id":"s","version":"2.10.27","proto":1,"headers":true,"max_payload":1048576}\r\n',
  );
  socket.on('data', (chunk) => {
    pending += String(chunk);
    for (;;) {
      const end = pending.indexOf('\r\n');
      if (end < 0) return;
      const [command, subject = '', responseTo = '', size] = pending.slice(0, end).split(' ');
      // The payload follows the PUB line.
      const length = command === 'PUB' ? end + 2 + Number(size) + 2 : end + 2;
      if (pending.length < length) return;
      pending = pending.slice(length);
      if (command === 'PING') socket.write('PONG\r\n');
      if (command !== 'PUB') continue;
      const reaction = reactTo(subject);
      if (reaction === 'hang-up') socket.destroy();
      else socket.write(message(responseTo, reaction));
    }
  });
}

/** Starts a fake NATS server with scripted responses. */
export async function scriptedServer(
  reactTo: (subject: string) => Reaction,
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer((socket) => serve(socket, reactTo));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}
