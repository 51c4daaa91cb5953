import { createServer, type Server, type Socket } from 'node:net';
import type { AddressInfo } from 'node:net';

/** The end of the connection, in place of an answer. */
export const HANG_UP = Symbol('hang up');

/** An answer of the server: an error, a number, a text or none, or a list. */
type Answer = { readonly error: string } | number | string | null | readonly string[];

/** The server's reaction to a command. */
export type Reaction = Answer | typeof HANG_UP;

/** Returns an answer in Redis' protocol, version 2. */
function encoded(answer: Answer): string {
  if (answer === null) return '$-1\r\n';
  if (typeof answer === 'number') return `:${answer}\r\n`;
  if (typeof answer === 'string') return `$${Buffer.byteLength(answer)}\r\n${answer}\r\n`;
  if ('error' in answer) return `-${answer.error}\r\n`;
  return `*${answer.length}\r\n${answer.map(encoded).join('')}`;
}

function serve(socket: Socket, reactTo: (words: readonly string[]) => Reaction): void {
  let pending = '';
  socket.on('error', () => {});
  socket.on('data', (chunk) => {
    pending += String(chunk);
    for (;;) {
      // A command is a list of texts: their number, then the length and the text of each.
      const lines = pending.split('\r\n');
      const count = 1 + 2 * Number(lines[0]?.slice(1));
      if (!(lines.length > count)) return;
      pending = lines.slice(count).join('\r\n');
      const reaction = reactTo(lines.slice(1, count).filter((_, index) => index % 2 === 1));
      if (reaction === HANG_UP) socket.destroy();
      else socket.write(encoded(reaction));
    }
  });
}

/** Starts a server that speaks Redis' protocol and reacts to each command as a test wants. */
export async function scriptedServer(
  reactTo: (words: readonly string[]) => Reaction,
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer((socket) => serve(socket, reactTo));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}
