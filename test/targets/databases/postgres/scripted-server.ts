import { createServer, type Server, type Socket } from 'node:net';
import type { AddressInfo } from 'node:net';

/**
 * The server's reaction to a statement: what it reports, nothing, or a closed connection. A tag may come after a row
 * with one of the columns `writable` and `result`.
 */
export type Reaction =
  | { readonly tag: string; readonly writable?: boolean; readonly result?: boolean }
  | { readonly severity: 'ERROR' | 'FATAL'; readonly code: string }
  | 'silence'
  | 'hang-up';

/** Encodes a message of protocol version 3: the type byte, the length and the body. */
function message(letter: string, ...parts: readonly (string | number)[]): Buffer {
  const content = Buffer.concat(
    parts.map((part) => (typeof part === 'string' ? Buffer.from(`${part}\0`) : Buffer.from([part]))),
  );
  const head = Buffer.alloc(5);
  head.write(letter);
  head.writeInt32BE(content.length + 4, 1);
  return Buffer.concat([head, content]);
}

const ready = message('Z', 'I'.charCodeAt(0));
const greeting = Buffer.concat([message('R', 0, 0, 0, 0), ready]);

/** Returns a row with one Boolean column. */
function row(name: string, value: boolean): Buffer {
  const type = [0, 0, 0, 16, 0, 1, 0, 0, 0, 0, 0, 0];
  return Buffer.concat([
    message('T', 0, 1, name, 0, 0, 0, 0, 0, 0, ...type),
    message('D', 0, 1, 0, 0, 0, 1, (value ? 't' : 'f').charCodeAt(0)),
  ]);
}

function responseTo(reaction: Exclude<Reaction, string>): Buffer {
  if ('severity' in reaction)
    return message('E', `S${reaction.severity}`, `C${reaction.code}`, 'Mscripted error', 0);
  const { tag, ...columns } = reaction;
  return Buffer.concat([
    ...Object.entries(columns).map(([name, value]) => row(name, value)),
    message('C', tag),
  ]);
}

function serve(socket: Socket, reactTo: (statement: string) => Reaction): void {
  let pending = Buffer.alloc(0);
  let greeted = false;
  /** The statement that was prepared last. */
  let prepared = '';
  /** Returns false if the connection was closed. */
  const react = (statement: string): boolean => {
    const reaction = reactTo(statement);
    if (reaction === 'hang-up') socket.destroy();
    else if (reaction !== 'silence') socket.write(responseTo(reaction));
    if (typeof reaction === 'object' && 'severity' in reaction && reaction.severity === 'FATAL') socket.end();
    return reaction !== 'silence';
  };
  socket.on('error', () => {});
  socket.on('data', (chunk) => {
    pending = Buffer.concat([pending, chunk]);
    for (;;) {
      // The startup message has no type byte.
      const from = greeted ? 1 : 0;
      if (pending.length < from + 4) return;
      const length = from + pending.readInt32BE(from);
      if (pending.length < length) return;
      const letter = greeted ? String.fromCharCode(pending[0] as number) : '';
      const text = pending.subarray(from + 4, length).toString();
      pending = pending.subarray(length);
      greeted = true;
      if (letter === '') socket.write(greeting);
      else if (letter === 'P') prepared = text.split('\0')[1] as string;
      else if (letter === 'E') react(prepared);
      else if (letter === 'S') socket.write(ready);
      else if (letter === 'Q') {
        if (react(text.slice(0, -1))) socket.write(ready);
      }
    }
  });
}

/** Starts a fake PostgreSQL server with scripted responses. */
export async function scriptedServer(
  reactTo: (statement: string) => Reaction,
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer((socket) => serve(socket, reactTo));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}
