// A minimal implementation of ZooKeeper's client protocol, because the driver on npm does not support `sync`. Records are
// serialized with Jute, and field names follow zookeeper.jute.

import type { Socket } from 'node:net';

/** The client sends no pings, so this must exceed the longest pause between two operations. */
const SESSION_TIMEOUT_MS = 60_000;

/** Encodes a Jute `int`. */
export function int(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

/** Encodes a Jute `long`. */
export function long(value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes;
}

/** Encodes a Jute `ustring` or `buffer`, or frames a packet. */
export function lengthPrefixed(content: string | Buffer): Buffer {
  const bytes = Buffer.from(content);
  return Buffer.concat([int(bytes.length), bytes]);
}

/** A Jute `boolean` that is false. */
export const FALSE = Buffer.from([0]);

/** Decodes the fields of a Jute record in order. */
export class JuteReader {
  #rest: Buffer;

  constructor(bytes: Buffer) {
    this.#rest = bytes;
  }

  int(): number {
    return this.#take(4).readInt32BE();
  }

  long(): bigint {
    return this.#take(8).readBigInt64BE();
  }

  string(): string {
    return this.#take(Math.max(0, this.int())).toString();
  }

  #take(length: number): Buffer {
    const bytes = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return bytes;
  }
}

/** A response: the `err` field of its ReplyHeader, and its body. */
export interface Reply {
  readonly err: number;
  readonly body: JuteReader;
}

async function* packetsFrom(socket: Socket): AsyncGenerator<JuteReader, void> {
  let received = Buffer.alloc(0);
  for await (const bytes of socket) {
    received = Buffer.concat([received, bytes as Buffer]);
    while (received.length >= 4) {
      const end = 4 + received.readInt32BE();
      if (received.length < end) break;
      yield new JuteReader(received.subarray(4, end));
      received = received.subarray(end);
    }
  }
}

/** A session with one server. */
export class Session {
  /** The highest zxid in any reply to this client, including in earlier sessions. */
  lastZxidSeen: bigint;
  readonly #socket: Socket;
  readonly #pending = new Map<number, { resolve: (reply: Reply) => void; reject: (error: Error) => void }>();
  #xid = 0;

  private constructor(socket: Socket, lastZxidSeen: bigint) {
    this.#socket = socket;
    this.lastZxidSeen = lastZxidSeen;
  }

  /** Creates a session on a new connection. A server that is behind `lastZxidSeen` closes the connection. */
  static async create(socket: Socket, lastZxidSeen: bigint): Promise<Session> {
    const packets = packetsFrom(socket);
    // ConnectRequest: protocolVersion 0, lastZxidSeen, timeOut, sessionId 0, empty passwd, readOnly false.
    const passwd = lengthPrefixed(Buffer.alloc(16));
    const connectRequest = [int(0), long(lastZxidSeen), int(SESSION_TIMEOUT_MS), long(0n), passwd, FALSE];
    socket.write(lengthPrefixed(Buffer.concat(connectRequest)));
    if ((await packets.next()).done) throw new Error('The server closed the connection');
    const session = new Session(socket, lastZxidSeen);
    void session.#dispatch(packets);
    return session;
  }

  /** Sends a request and returns the reply. */
  request(opCode: number, ...fields: readonly Buffer[]): Promise<Reply> {
    const xid = ++this.#xid;
    return new Promise((resolve, reject) => {
      this.#pending.set(xid, { resolve, reject });
      this.#socket.write(lengthPrefixed(Buffer.concat([int(xid), int(opCode), ...fields])), (error) => {
        if (error) reject(error);
      });
    });
  }

  async #dispatch(packets: AsyncIterable<JuteReader>): Promise<void> {
    let cause: unknown;
    try {
      for await (const body of packets) {
        const [xid, zxid, err] = [body.int(), body.long(), body.int()];
        if (zxid > this.lastZxidSeen) this.lastZxidSeen = zxid;
        this.#pending.get(xid)?.resolve({ err, body });
        this.#pending.delete(xid);
      }
    } catch (error) {
      cause = error;
    }
    for (const { reject } of this.#pending.values()) reject(new Error('The connection was lost', { cause }));
  }

  close(): void {
    this.#socket.destroy();
  }
}
