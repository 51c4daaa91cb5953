import { createServer, type Server, type Socket } from 'node:net';
import type { AddressInfo } from 'node:net';

/** The AMQP methods that a test can script. */
export type Method = 'publish' | 'get';

/**
 * The server's reaction to a method: it succeeds, returns the message, nacks it, closes the channel with an error,
 * or closes the connection.
 */
export type Reaction = 'done' | 'returned' | 'nack' | 'error' | 'hang-up';

const short = (value: number): Buffer => Buffer.from([value >> 8, value & 255]);
const long = (value: number): Buffer => Buffer.concat([short(value >>> 16), short(value & 65_535)]);
const longLong = (value: number): Buffer => Buffer.concat([long(0), long(value)]);
const text = (value: string): Buffer => Buffer.from([value.length, ...Buffer.from(value)]);
const longText = (value: string): Buffer => Buffer.concat([long(value.length), Buffer.from(value)]);

/** Encodes an AMQP 0-9-1 frame: type, channel, size, payload and frame-end. */
const frame = (type: number, channel: number, ...parts: readonly Buffer[]): Buffer => {
  const content = Buffer.concat(parts);
  return Buffer.concat([
    Buffer.from([type]),
    short(channel),
    long(content.length),
    content,
    Buffer.from([0xce]),
  ]);
};

/** Encodes a method frame with its class ID and method ID. */
const call = (channel: number, of: number, method: number, ...parts: readonly Buffer[]): Buffer =>
  frame(1, channel, short(of), short(method), ...parts);

/** Returns a message's header and its body. */
const content = (body: string): Buffer =>
  Buffer.concat([
    frame(2, 1, short(60), short(0), longLong(body.length), short(0)),
    frame(3, 1, Buffer.from(body)),
  ]);

const methods: Readonly<Record<string, Method>> = { '60.40': 'publish', '60.70': 'get' };

/** Responses to the methods that open a connection and a channel. */
const greetings: Readonly<Record<string, Buffer>> = {
  '10.11': call(0, 10, 30, short(9), long(131_072), short(0)),
  '10.40': call(0, 10, 41, text('')),
  '20.10': call(1, 20, 11, longText('')),
  '85.10': call(1, 85, 11),
};

const done: Readonly<Record<Method, Buffer>> = {
  publish: call(1, 60, 80, longLong(1), Buffer.from([0])),
  get: Buffer.concat([
    call(1, 60, 71, longLong(1), Buffer.from([0]), text(''), text('x'), long(0)),
    content('7'),
  ]),
};

const responses: Readonly<Record<Exclude<Reaction, 'hang-up' | 'done'>, Buffer>> = {
  returned: Buffer.concat([
    call(1, 60, 50, short(312), text('NO_ROUTE'), text(''), text('x')),
    content('7'),
    done.publish,
  ]),
  nack: call(1, 60, 120, longLong(1), Buffer.from([0])),
  error: call(1, 20, 40, short(404), text('NOT_FOUND'), short(0), short(0)),
};

function serve(socket: Socket, reactTo: (method: Method) => Reaction): void {
  let pending = Buffer.alloc(0);
  let greeted = false;
  const react = (method: Method): void => {
    const reaction = reactTo(method);
    if (reaction === 'hang-up') socket.destroy();
    else socket.write(reaction === 'done' ? done[method] : responses[reaction]);
  };
  socket.on('error', () => {});
  socket.on('data', (chunk) => {
    pending = Buffer.concat([pending, chunk]);
    if (!greeted) {
      // The protocol header is not a frame.
      pending = pending.subarray(8);
      greeted = true;
      socket.write(call(0, 10, 10, Buffer.from([0, 9]), long(0), longText('PLAIN'), longText('en_US')));
    }
    while (pending.length >= 8) {
      const end = 8 + pending.readUInt32BE(3);
      if (pending.length < end) return;
      // Other frames carry message content.
      const name = pending[0] === 1 ? `${pending.readUInt16BE(7)}.${pending.readUInt16BE(9)}` : '';
      pending = pending.subarray(end);
      const method = methods[name];
      if (method) react(method);
      else if (greetings[name]) socket.write(greetings[name]);
    }
  });
}

/** Starts a fake AMQP 0-9-1 broker with scripted responses. */
export async function scriptedServer(
  reactTo: (method: Method) => Reaction,
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer((socket) => serve(socket, reactTo));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}
