import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createRecordsBatch, Writer } from '@platformatic/kafka';

/** The requests that a test can script. */
export type Request = 'metadata' | 'produce' | 'fetch' | 'coordinator' | 'init' | 'begin' | 'end';

/** An error code (0 for success), a closed connection, or a fetch that an open transaction blocks. */
export type Reaction = number | 'hang-up' | 'blocked';

const API_VERSIONS = 18;

/** The key and the only supported version of each API. All of these versions use compact encoding. */
const apis: readonly (readonly [key: number, version: number, Request])[] = [
  [0, 9, 'produce'],
  [1, 12, 'fetch'],
  [3, 12, 'metadata'],
  [10, 6, 'coordinator'],
  [22, 5, 'init'],
  [24, 3, 'begin'],
  [26, 4, 'end'],
];

const single = (writer: Writer, write: (entry: Writer) => unknown): Writer =>
  writer.appendArray([null], (entry) => void write(entry));
const empty = (writer: Writer): Writer => writer.appendArray([], () => {});
const throttled = (): Writer => Writer.create().appendInt32(0);

/** Appends the result for the only partition of topic x. */
const partition = (writer: Writer, code: number, write: (entry: Writer) => unknown = () => {}): Writer =>
  single(writer, (topic) =>
    single(topic.appendString('x'), (entry) => write(entry.appendInt32(0).appendInt16(code))),
  );

function fetchResponse(code: number, records: Buffer): Writer {
  return partition(throttled().appendInt16(0).appendInt32(0), code, (entry) =>
    empty(entry.appendInt64(5n).appendInt64(5n).appendInt64(0n)).appendInt32(-1).appendBytes(records),
  );
}

/** The responses of a single broker with an unreachable advertised address. Topic x has one record: 7 at offset 4. */
const responses: Readonly<Record<Request, (code: number) => Writer>> = {
  metadata(code) {
    const writer = single(throttled(), (broker) =>
      broker.appendInt32(1).appendString('unreachable.invalid').appendInt32(9).appendString(null),
    );
    return single(writer.appendString('cluster').appendInt32(1), (topic) => {
      topic.appendInt16(code).appendString('x').append(Buffer.alloc(16)).appendBoolean(false);
      single(topic, (entry) => {
        entry.appendInt16(code).appendInt32(0);
        empty(empty(empty(entry.appendInt32(code === 0 ? 1 : -1).appendInt32(0))));
      }).appendInt32(0);
    });
  },
  coordinator: (code) =>
    single(throttled(), (entry) =>
      entry
        .appendString('0-at-n1')
        .appendInt32(1)
        .appendString('')
        .appendInt32(0)
        .appendInt16(code)
        .appendString(null),
    ),
  init: (code) => throttled().appendInt16(code).appendInt64(1n).appendInt16(0),
  begin: (code) => partition(throttled(), code),
  end: (code) => throttled().appendInt16(code),
  produce: (code) =>
    partition(Writer.create(), code, (entry) =>
      empty(entry.appendInt64(4n).appendInt64(-1n).appendInt64(0n)).appendString(null),
    ).appendInt32(0),
  fetch(code) {
    const batch = createRecordsBatch([{ topic: 'x', value: Buffer.from('7') }]).buffer;
    batch.writeBigInt64BE(4n);
    return fetchResponse(code, batch);
  },
};

function serve(socket: Socket, reactTo: (request: Request) => Reaction): void {
  socket.on('error', () => {});
  // The client waits for each response, and its requests fit in one chunk.
  socket.on('data', (chunk) => {
    const key = chunk.readInt16BE(4);
    const header = Writer.create().appendInt32(chunk.readInt32BE(8));
    const respond = (body: Writer): boolean =>
      socket.write(header.appendFrom(body).appendTaggedFields().prependLength().buffer);
    if (key === API_VERSIONS) {
      const versions = Writer.create()
        .appendInt16(0)
        .appendArray([...apis], (entry, [key, version]) =>
          entry.appendInt16(key).appendInt16(version).appendInt16(version),
        );
      respond(versions.appendInt32(0));
      return;
    }
    header.appendTaggedFields();
    const request = apis.find((api) => api[0] === key)?.[2] as Request;
    const reaction = reactTo(request);
    if (reaction === 'hang-up') socket.destroy();
    else respond(reaction === 'blocked' ? fetchResponse(0, Buffer.alloc(0)) : responses[request](reaction));
  });
}

/** Starts a fake Kafka broker with scripted responses. */
export async function scriptedServer(
  reactTo: (request: Request) => Reaction,
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer((socket) => serve(socket, reactTo));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}
