import { createServer, type Server, type Socket } from 'node:net';
import type { AddressInfo } from 'node:net';
import { Decoder } from '../../../../targets/databases/kafka/protocol/decoder.js';
import {
  bytes,
  int16,
  int32,
  int64,
  int8,
  list,
  text,
} from '../../../../targets/databases/kafka/protocol/encode.js';
import { batchOf } from '../../../../targets/databases/kafka/protocol/records.js';

/** The requests to which a test says how the server reacts. */
export type Request = 'metadata' | 'produce' | 'fetch' | 'coordinator' | 'init' | 'begin' | 'end';

/** The server's reaction to a request: success (0), an error by its number, the end of the connection, or a fetch that an open transaction holds up. */
export type Reaction = number | 'hang-up' | 'blocked';

const none = text('');
const requests: Readonly<Record<number, Request>> = {
  0: 'produce',
  1: 'fetch',
  3: 'metadata',
  10: 'coordinator',
  22: 'init',
  24: 'begin',
  26: 'end',
};

/** Returns the answer for the only partition of the topic x. */
const partition = (code: number, ...parts: readonly Buffer[]): Buffer =>
  list(Buffer.concat([text('x'), list(Buffer.concat([int32(0), int16(code), ...parts]))]));

/** The server's answers. It is the only node, and each topic has one message, 7 at offset 4. */
const answers: Readonly<Record<Request, (code: number) => Buffer>> = {
  metadata: (code) =>
    Buffer.concat([
      ...[int32(0), list(Buffer.concat([int32(1), none, int32(0), none])), none, int32(1)],
      list(
        Buffer.concat([
          ...[int16(code), text('x'), int8(0)],
          list(Buffer.concat([int16(code), int32(0), int32(code === 0 ? 1 : -1), list(), list()])),
        ]),
      ),
    ]),
  coordinator: (code) => Buffer.concat([int32(0), int16(code), none, int32(1)]),
  init: (code) => Buffer.concat([int32(0), int16(code), int64(1), int16(0)]),
  begin: (code) => Buffer.concat([int32(0), partition(code)]),
  end: (code) => Buffer.concat([int32(0), int16(code)]),
  produce: (code) => Buffer.concat([partition(code, int64(4), int64(-1)), int32(0)]),
  fetch: (code) => {
    const batch = batchOf('7', 0);
    batch.writeBigInt64BE(4n);
    return Buffer.concat([int32(0), partition(code, int64(5), int64(5), list(), bytes(batch))]);
  },
};

function serve(socket: Socket, reactTo: (request: Request) => Reaction): void {
  socket.on('error', () => {});
  // The client waits for each answer, and its requests are small.
  socket.on('data', (chunk) => {
    const asked = new Decoder(chunk);
    asked.int32();
    const request = requests[asked.int16()] as Request;
    const reaction = reactTo(request);
    if (reaction === 'hang-up') socket.destroy();
    else if (reaction === 'blocked')
      socket.write(
        bytes(Buffer.concat([int32(0), int32(0), partition(0, int64(5), int64(0), list(), int32(0))])),
      );
    else socket.write(bytes(Buffer.concat([int32(0), answers[request](reaction)])));
  });
}

/** Starts a server that speaks Kafka's protocol and reacts to each request as a test wants. */
export async function scriptedServer(
  reactTo: (request: Request) => Reaction,
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer((socket) => serve(socket, reactTo));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}
