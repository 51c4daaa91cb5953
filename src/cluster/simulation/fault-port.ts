import type { FaultPort, Link, MachinePort, UnsyncedOutcome } from '../../api/cluster.js';
import type { Troubles } from './link-trouble.js';
import type { Network } from './network.js';
import type { SimulatedEvent } from './simulated-event.js';
import type { SimulatedNode } from './simulated-node.js';
import type { Timeline } from './timeline.js';

/** The parts of a simulation that faults act on. */
export interface FaultyWorld {
  readonly nodes: readonly string[];
  readonly timeline: Timeline;
  readonly network: Network<SimulatedEvent>;
  /**
   * Returns a node.
   * @throws Error if there is no such node
   */
  node(id: string): SimulatedNode;
  /** Runs `action` on a node. An error thrown by it ends the node. */
  live(node: SimulatedNode, action: () => void): void;
  /** Ends a node's process. */
  end(node: SimulatedNode, unsynced: UnsyncedOutcome): void;
  after(delayMs: number, action: () => void): () => void;
}

/** Returns functions that inject and heal faults in a simulation. They act at once. */
export function faultPort(world: FaultyWorld): FaultPort {
  const each = (ids: readonly string[], action: (node: SimulatedNode) => void): void => {
    for (const id of ids) action(world.node(id));
  };
  const trouble = (links: readonly Link[], change: Partial<Troubles>): void => {
    for (const [from, to] of links) {
      const { clogged } = world.network.link(from, to).trouble;
      const held = world.network.change(from, to, change);
      if (clogged) release(world, held, clogged);
    }
  };
  /** Functions that put back the last copy of each node's disk. */
  const copies = new Map<string, () => void>();
  return {
    nodes: world.nodes,
    machines: machinePort(world, each),
    partition: (links) => trouble(links, { cut: true }),
    heal: (links) => trouble(links, { cut: false }),
    impair: trouble,
    kill: (ids, unsynced) => each(ids, (node) => world.end(node, unsynced)),
    losePower: (ids) => each(ids, (node) => world.end(node, 'lost')),
    shutDown: (ids) => each(ids, (node) => world.end(node, 'kept')),
    restart: (ids) => each(ids, (node) => world.live(node, () => node.start())),
    pause: (ids) =>
      each(ids, (node) => {
        node.paused = node.alive;
      }),
    resume: (ids) =>
      each(ids, (node) => {
        node.paused = false;
        for (const action of node.backlog.splice(0)) world.live(node, action);
      }),
    setClock: (id, setting) => world.node(id).clock.set(setting),
    failDisk: (ids, how) => each(ids, (node) => (node.disk.failing = how)),
    healDisk: (ids) =>
      each(ids, (node) => {
        node.disk.failing = undefined;
        if (node.lostDisk) world.live(node, () => node.start());
      }),
    slowDisk: (ids, syncMs) => each(ids, ({ disk }) => (disk.moreSyncMs = syncMs)),
    disks: {
      wipe: (ids) => each(ids, ({ disk }) => disk.wipe()),
      copy: (ids) => each(ids, ({ id, disk }) => copies.set(id, disk.copy())),
      restore: (ids) => each(ids, ({ id }) => copies.get(id)?.()),
    },
    after: (delayMs, action) => world.after(delayMs, action),
  };
}

function machinePort(
  world: FaultyWorld,
  each: (ids: readonly string[], action: (node: SimulatedNode) => void) => void,
): MachinePort {
  return {
    slow: (ids, messageMs) => each(ids, (node) => world.live(node, () => node.slow(messageMs))),
    flipBit: (id) => world.node(id).flipBit(),
  };
}

/** Delivers the messages that a clogged link held back. */
function release(
  { timeline }: FaultyWorld,
  held: readonly SimulatedEvent[],
  how: 'at-once' | 'spread',
): void {
  for (const event of held) {
    const { link } = event.group;
    const delay = link && how === 'spread' ? link.arrival(timeline.now) - timeline.now : 0;
    timeline.reschedule(delay, event);
  }
}
