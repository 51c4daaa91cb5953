// The replication topology: which nodes are leaders, where each one sends its writes, and how an operator reconfigures it.

import { type Body, type Host, RecordLog } from 'splitbrain/replica';
import { regionOf } from '../parts/cluster.js';
import type { Reply } from '../parts/replica-context.js';
import type { MultiLeaderOptions } from './options.js';

type Topology = MultiLeaderOptions['topology'];

/** Returns the leader of a node, which may be the node itself. A leader's followers are the next nodes in its region. */
export function leaderOf(node: string, nodes: readonly string[], followers: number): string {
  if (followers === 0) return node;
  const region = nodes.filter((peer) => regionOf(peer) === regionOf(node));
  const index = region.indexOf(node);
  return region[index - (index % (followers + 1))] ?? node;
}

/** Returns the leaders to which a leader sends writes. The first leader is the hub of a star and the root of a tree. */
export function neighborsOf(node: string, leaders: readonly string[], topology: Topology): readonly string[] {
  const index = leaders.indexOf(node);
  if (index < 0 || leaders.length < 2) return [];
  switch (topology) {
    case 'all-to-all':
      return leaders.filter((leader) => leader !== node);
    case 'ring':
      return [leaders[(index + 1) % leaders.length] as string];
    case 'star':
      return index === 0 ? leaders.slice(1) : leaders.slice(0, 1);
    case 'tree':
      return [(index - 1) >> 1, 2 * index + 1, 2 * index + 2].flatMap((neighbor) => leaders[neighbor] ?? []);
  }
}

/** Returns whether leaders forward the writes that they receive to other leaders. */
export const isForwarding = (topology: Topology): boolean => topology !== 'all-to-all';

/** Returns all nodes to which a node sends writes: a leader's neighbors and followers, and none for a follower. */
export function receiversOf(
  { id, nodes }: Pick<Host, 'id' | 'nodes'>,
  members: readonly string[],
  { topology, followers }: Pick<MultiLeaderOptions, 'topology' | 'followers'>,
): readonly string[] {
  if (leaderOf(id, nodes, followers) !== id) return [];
  const leaders = members.filter((node) => leaderOf(node, nodes, followers) === node);
  const localFollowers = nodes.filter((node) => node !== id && leaderOf(node, nodes, followers) === id);
  return [...neighborsOf(id, leaders, topology), ...localFollowers];
}

/** The nodes that take part in replication. A configuration with a higher number supersedes it. */
interface Configuration {
  readonly nodes: readonly string[];
  readonly number: number;
}

/**
 * Stores the members that an operator has chosen, so that writes can be routed around a failed leader. The operator retries
 * the command, which succeeds once all members have acknowledged it.
 */
export class Membership {
  readonly #host: Host;
  readonly #onChange: (members: readonly string[]) => void;
  readonly #log: RecordLog<Configuration>;
  readonly #acks = new Set<string>();
  #configuration: Configuration;

  constructor(host: Host, onChange: (members: readonly string[]) => void) {
    this.#host = host;
    this.#onChange = onChange;
    this.#log = new RecordLog(host, 'members');
    this.#configuration = this.#log.recover().at(-1) ?? { nodes: host.nodes, number: 0 };
    if (this.#configuration.number > 0) onChange(this.#configuration.nodes);
  }

  /** Handles a membership message. Returns false for any other message. */
  receive(from: string, body: Body, reply: Reply): boolean {
    const configuration = body as unknown as Configuration;
    const { number } = configuration;
    switch (body.type) {
      case 'members':
        this.#adopt(configuration, () => this.#announce(reply));
        return true;
      case 'configure':
        this.#adopt(configuration, () => this.#host.send(from, { type: 'configure_ok', number }));
        return true;
      case 'configure_ok':
        if (number === this.#configuration.number) this.#acks.add(from);
        return true;
      default:
        return false;
    }
  }

  #announce(reply: Reply): void {
    const pending = this.#configuration.nodes.filter(
      (node) => node !== this.#host.id && !this.#acks.has(node),
    );
    if (pending.length === 0) reply({ type: 'members_ok' });
    for (const node of pending) this.#host.send(node, { type: 'configure', ...this.#configuration });
  }

  #adopt({ nodes, number }: Configuration, done: () => void): void {
    if (number > this.#configuration.number) {
      this.#configuration = { nodes, number };
      this.#acks.clear();
      this.#log.append(this.#configuration);
      this.#onChange(nodes);
    }
    this.#log.sync(done);
  }
}
