import { getRandomValues } from 'node:crypto';
import type { Clock, Host, Replica, StartReplica } from '../../api/host.js';
import { metricsLog, probeLog } from '../../api/node-log.js';
import { formatAddress } from '../../base/address.js';
import { checkedStart } from './checked-start.js';
import type { LinkTimes } from './peer-link.js';
import { RealDisk } from './real-disk.js';
import type { ServerConfig } from './server-config.js';
import { TimerQueue } from './timer-queue.js';
import { Transport } from './transport.js';

/**
 * The machine's clocks. The wall clock is read anew each time, never derived from the monotonic one, because it may
 * jump: an administrator can set it.
 */
export const realClock: Clock = {
  wall: () => Date.now(),
  monotonic: () => performance.now(),
};

/**
 * Returns a generator of random numbers, uniform in [0, 1), with 53 bits from the operating system, fetched in blocks.
 */
export function createRandom(): () => number {
  const block = new Uint32Array(512);
  let used = block.length;
  return () => {
    if (used === block.length) {
      getRandomValues(block);
      used = 0;
    }
    const high = (block[used++] as number) >>> 5;
    const low = (block[used++] as number) >>> 6;
    return (high * 2 ** 26 + low) / 2 ** 53;
  };
}

/** A replica that runs on a real machine. */
export interface RunningServer {
  /** Address at which it listens. */
  readonly address: string;
  /** Makes written data durable, and ends connections, timers and callbacks. */
  close(): void;
}

/** Options of `startServer`. */
export interface StartServerOptions {
  readonly config: Pick<ServerConfig, 'id' | 'nodes' | 'listen' | 'dataDir' | 'options'>;
  readonly start: StartReplica;
  readonly log: (text: string) => void;
  /** Times of the links to other nodes; for tests. */
  readonly times?: LinkTimes;
}

/**
 * Starts a replica with real TCP connections, disk and clocks. Resolves when it has recovered and listens. Errors that
 * the replica throws later leave the event loop, and so end the process.
 */
export async function startServer({ config, start, log, times }: StartServerOptions): Promise<RunningServer> {
  const { id, nodes, listen, dataDir, options } = config;
  const disk = new RealDisk(dataDir);
  const timers = new TimerQueue(() => realClock.monotonic());
  let replica: Replica | undefined;
  const transport = new Transport({
    id,
    nodes,
    listen,
    log,
    receive: (from, body) => replica?.receive(from, body),
    ...(times && { times }),
  });
  const close = (): void => {
    replica = undefined;
    transport.close();
    timers.clear();
    disk.close();
  };
  const host: Host = {
    id,
    nodes: [...nodes.keys()],
    clock: realClock,
    disk,
    after: (delayMs, action) => timers.after(delayMs, action),
    send: (to, body) => transport.send(to, body),
    random: createRandom(),
    log,
    probe: probeLog(log),
    metrics: metricsLog(log, (delayMs, action) => timers.after(delayMs, action)),
  };
  try {
    replica = checkedStart(start)(host, options);
    const address = formatAddress(await transport.listen());
    return { address, close };
  } catch (error) {
    close();
    throw error;
  }
}
