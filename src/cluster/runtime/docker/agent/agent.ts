// The agent: the main process of a node's container, which executes the controller's calls there.
//
// The server is the agent's child, so it can be killed and restarted while the container keeps its address, packet
// filters and files. A call takes milliseconds, where `docker exec` takes about a hundred. The agent exits when its
// standard input closes, which ends the container. It runs without node_modules, so it must not import packages.
//
// Reading order: protocol.ts, this file, server-process.ts, then network.ts, disk.ts and clock.ts for the faults.
//
// Usage: node agent.js <directory> [faulty-disk]

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { connectionError } from '../../../real/probes.js';
import { SkewedClock } from './clock.js';
import { ContainerDisk } from './disk.js';
import { dropPackets, PacketDelayer } from './network.js';
import type { AgentLine, AgentMethods, AgentRequest } from './protocol.js';
import { ServerProcess } from './server-process.js';

type Handlers = {
  [Name in keyof AgentMethods]: (
    ...args: Parameters<AgentMethods[Name]>
  ) => ReturnType<AgentMethods[Name]> | Promise<ReturnType<AgentMethods[Name]>>;
};

const CONNECT_TIMEOUT_MS = 1_000;

const [dir, diskKind] = process.argv.slice(2);
if (dir === undefined) throw new Error('usage: agent.js <directory> [faulty-disk]');

const send = (line: AgentLine): void => void process.stdout.write(`${JSON.stringify(line)}\n`);
const disk = await ContainerDisk.create(dir, diskKind === 'faulty-disk');
const clock = new SkewedClock(join(dir, 'clock'));
const delayer = new PacketDelayer();
const server = new ServerProcess(clock.environment, (code, signal) => send({ event: 'exit', code, signal }));

const handlers: Handlers = {
  async start(command) {
    if (command.config)
      writeFileSync(join(dir, 'config.json'), `${JSON.stringify(command.config, null, 2)}\n`);
    if (!server.isRunning) await disk.reopen();
    return server.start(command);
  },
  async isListening(host, ports) {
    const errors = await Promise.all(
      ports.map((port) => connectionError({ host, port }, CONNECT_TIMEOUT_MS)),
    );
    return errors.every((error) => error === undefined);
  },
  shutDown: () => server.shutDown(),
  kill: () => server.kill(),
  signal: (signal) => server.signal(signal),
  setDrops: dropPackets,
  setDelays: (delays) => delayer.set(delays),
  setClock: (setting) => clock.set(setting),
  failDisk: (failure) => disk.fail(failure),
  async healDisk() {
    // The controller must learn of an exit that the disk caused before it learns that the disk has healed.
    await server.untilExitReported();
    await disk.heal();
  },
  slowDisk: (syncMs) => disk.slow(syncMs),
  losePower: () => disk.losePower(),
  flushDisk: () => disk.flush(),
  wipeDisk: () => disk.wipe(),
  backUpDisk: () => disk.backUp(),
  restoreDisk: () => disk.restore(),
};

async function handle({ id, method, args }: AgentRequest): Promise<void> {
  try {
    send({ id, result: await (handlers[method] as (...args: readonly unknown[]) => unknown)(...args) });
  } catch (error) {
    send({ id, error: (error as Error).message });
  }
}

let queue = Promise.resolve();
createInterface({ input: process.stdin })
  .on('line', (line) => void (queue = queue.then(() => handle(JSON.parse(line) as AgentRequest))))
  .on('close', () => process.exit(0));
// PID 1 has no default signal handlers.
process.on('SIGTERM', () => process.exit(0));
process.stdout.on('error', () => process.exit(0));

send({ event: 'hello' });
