import { createServer, type Server, type Socket } from 'node:net';
import type { AddressInfo } from 'node:net';
import { JuteReader, int, long, lengthPrefixed } from '../../../../targets/databases/zookeeper/session.js';

/** A request: its opcode and path. */
export interface ReceivedRequest {
  readonly type: number;
  readonly path: string;
}

/** The server's reaction to a request: an error code and a body, or a closed connection. */
export type Reaction = { readonly code: number; readonly content?: Buffer } | 'hang-up';

/** Behavior of a server. */
export interface Script {
  /** Returns true if the server accepts a client with this lastZxidSeen. */
  readonly accepts?: (seen: bigint) => boolean;
  readonly reactTo: (request: ReceivedRequest) => Reaction;
}

/** The zxid in the server's replies. */
export const LAST_ZXID = 77n;

function serve(socket: Socket, { accepts = () => true, reactTo }: Script): void {
  let received = Buffer.alloc(0);
  let isGreeted = false;
  const handle = (fields: JuteReader): void => {
    const id = fields.int();
    if (!isGreeted) {
      isGreeted = true;
      if (!accepts(fields.long())) socket.destroy();
      else
        socket.write(
          lengthPrefixed(Buffer.concat([int(0), int(60_000), long(1n), lengthPrefixed(Buffer.alloc(16))])),
        );
      return;
    }
    const reaction = reactTo({ type: fields.int(), path: fields.string() });
    if (reaction === 'hang-up') socket.destroy();
    else {
      const { code, content = Buffer.alloc(0) } = reaction;
      socket.write(lengthPrefixed(Buffer.concat([int(id), long(LAST_ZXID), int(code), content])));
    }
  };
  socket.on('error', () => {});
  socket.on('data', (bytes) => {
    received = Buffer.concat([received, bytes]);
    while (received.length >= 4 && received.length >= 4 + received.readInt32BE()) {
      const end = 4 + received.readInt32BE();
      handle(new JuteReader(received.subarray(4, end)));
      received = received.subarray(end);
    }
  });
}

/** Starts a fake ZooKeeper server with scripted responses. */
export async function scriptedServer(
  script: Script,
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer((socket) => serve(socket, script));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}
