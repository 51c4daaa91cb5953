import { requirePackage } from '../cluster/servers/require-package.js';
import type { Value } from '../history/event.js';
import { type Inabilities, inabilities } from './capabilities.js';
import type { ForeignNodes } from './foreign-nodes.js';

/** Addresses of a node, as another node or a client reaches it. */
export interface NodeAddress {
  /** The node's name, such as `n1`. */
  readonly id: string;
  readonly host: string;
  /** First port of the node. */
  readonly port: number;
  /** All ports of the node, by name. */
  readonly ports: Readonly<Record<string, number>>;
  /** Host and first port, such as `127.0.0.1:20001`. */
  readonly address: string;
}

/** Addresses, folder and options that a server gets when it is started. */
export interface ServerContext extends NodeAddress {
  /** Addresses at which this node reaches the others. */
  readonly peers: readonly string[];
  /** All nodes, in the same order everywhere. This node's entry has the ports at which it must listen. */
  readonly nodes: readonly NodeAddress[];
  /**
   * Absolute path of the folder for the node's data. It is empty at first, and stays when the node is killed and
   * restarted.
   */
  readonly dir: string;
  /** Options of the target, with defaults for those not set. */
  readonly options: Readonly<Record<string, Value>>;
  /** Names of the planted bugs that are switched on. */
  readonly bugs: readonly string[];
  /** Names of all keys that the run's operations are about, for what must be there before, such as queues. */
  readonly keys: readonly string[];
  /**
   * Nodes that it joins, in the form of `nodes`: the members, if an operator has added it, or the leader, if he has chosen
   * another one; none if it is that itself. Absent as long as the node's part is that with which the cluster began.
   */
  readonly joins?: readonly NodeAddress[];
}

/** The other nodes in a failover by hand, and the functions that end them and start them again. */
export interface Failover {
  /** All other nodes. */
  readonly others: readonly ServerContext[];
  /** Tells nodes to end, and kills those that do not. They stay down until they rejoin. */
  readonly stop: (nodes: readonly ServerContext[]) => Promise<void>;
  /** Ends nodes at once, as if somebody pulled the plug. They stay down as well. */
  readonly kill: (nodes: readonly ServerContext[]) => Promise<void>;
  /** Starts nodes anew, with empty folders. Their `joins` is the leader. Resolves when they have joined it. */
  readonly rejoin: (nodes: readonly ServerContext[]) => Promise<void>;
}

/**
 * How an operator changes who is a member, for the fault `members`. One member after the other is asked for a change until one has
 * carried it out. It may be asked again after that.
 */
export interface MemberCommands {
  /** Removes a node, which still runs. It is ended when that is done. */
  readonly remove: (node: ServerContext, member: ServerContext) => Promise<unknown>;
  /** Adds a node. It is started when that is done, with an empty folder; its `joins` are the members. */
  readonly add: (node: ServerContext, member: ServerContext) => Promise<unknown>;
}

/** A cluster on which servers can run. */
export type ServerCluster = 'processes' | 'docker';

/** Commands and requirements of a server in any language. */
export interface ServerDefinition {
  /** Returns the program and its arguments. It must stay in the foreground, and listen on `port` of `host`. */
  readonly command: (place: ServerContext) => readonly (string | number)[];
  /** Returns environment variables, which are added to those of splitbrain. */
  readonly env?: (place: ServerContext) => Readonly<Record<string, string | number>>;
  /** Working directory of the commands. Default: the folder of the target's module. */
  readonly cwd?: string;
  /** Command that is run once before the first server is started, such as `['npm', 'ci']`. */
  readonly install?: readonly string[];
  /** Names of the server's ports, if it needs more than one. Clients use the first. */
  readonly ports?: readonly [string, ...string[]];
  /**
   * Returns true if a node is ready. Called repeatedly until then. Default: a node is ready when its ports accept
   * connections.
   */
  readonly ready?: (place: ServerContext) => boolean | Promise<boolean>;
  /** Maximum milliseconds until a node is ready. Default: 30,000. */
  readonly startTimeoutMs?: number;
  /**
   * Returns true if a node works together with the others, for example because it has what they have. All nodes are asked
   * repeatedly until all say so together, before the first operation and again after all faults have healed. An error
   * counts as no. Default: nobody waits for that.
   */
  readonly joined?: (place: ServerContext) => boolean | Promise<boolean>;
  /** Maximum milliseconds until all nodes have joined. Default: 60,000. */
  readonly joinTimeoutMs?: number;
  /**
   * Makes a node the leader, as an operator does, for the fault `promote`. It may return a function that is called when the
   * fault ends, and lets the other nodes follow. An error says why the node does not lead.
   */
  readonly promote?: (place: ServerContext, failover: Failover) => Promise<void | (() => Promise<void>)>;
  /** How nodes leave and join the cluster while it runs. */
  readonly members?: MemberCommands;
  /** Signal that tells a server to end in good order. It is sent to its process group. Default: SIGTERM. */
  readonly stopSignal?: 'SIGTERM' | 'SIGINT' | 'SIGQUIT';
  /** Name of an npm package that the clients need, if whoever uses the target has to install it. */
  readonly driver?: string;
  /** Clusters on which the server can run; the first is the default. By default both, local processes first. */
  readonly clusters?: readonly [ServerCluster, ...ServerCluster[]];
  /** Names of the Debian packages that the containers need, such as `['python3']`. */
  readonly packages?: readonly string[];
  /** Base image of the containers. It must be based on Debian 12 or newer. */
  readonly image?: string;
  /** Path, in the working directory, of a Dockerfile for such an image. */
  readonly dockerfile?: string;
  /** Versions that `--version` chooses from; the first is the default. The Dockerfile gets it as its argument `VERSION`. */
  readonly versions?: readonly string[];
  /**
   * Abilities that faults need and these servers lack, each with the reason as a clause, such as `{ clock: 'programs in Go
   * ask the kernel for the time' }`.
   */
  readonly cannot?: Inabilities;
}

/** An error in the definition of a server; the message shows the right way. */
export class ServerError extends Error {
  override readonly name = 'ServerError';
}

/** Matches a package's name, with an optional version. */
const PACKAGE = /^[a-z0-9][a-z0-9+.-]*(=[\w.+:~-]+)?$/;

/** Nodes that are servers in any language. */
export interface ServerNodes extends ForeignNodes {
  readonly form: 'server';
  readonly definition: ServerDefinition;
}

/**
 * Defines nodes that are servers in any language, for `defineTarget`: `server({ command: ({ port }) => ['python3',
 * 'notes.py', port] })`.
 */
export function server(definition: ServerDefinition): ServerNodes {
  if (typeof definition.command !== 'function') {
    throw new TypeError(
      "A server needs a command: server({ command: ({ id, port, peers }) => ['python3', 'notes.py', '--port', port] }).",
    );
  }
  const { packages = [], image, dockerfile, cannot, driver, promote, members } = definition;
  const { clusters = ['processes', 'docker'] } = definition;
  const wrong = packages.find((name) => !PACKAGE.test(name));
  if (wrong !== undefined) {
    throw new TypeError(
      `${JSON.stringify(wrong)} is no name of a Debian package, such as packages: ['python3'].`,
    );
  }
  if (image !== undefined && dockerfile !== undefined) {
    throw new TypeError(
      'A server has an image or a dockerfile, not both: let the Dockerfile begin with FROM and the image.',
    );
  }
  if (definition.versions && dockerfile === undefined) {
    throw new TypeError(
      'A server with versions needs a dockerfile, which installs the one in its ARG VERSION.',
    );
  }
  if (members && (typeof members.remove !== 'function' || typeof members.add !== 'function')) {
    throw new TypeError(
      'Members leave and join by two functions: members: { remove, add }. "What an operator does" in docs/servers.md shows them.',
    );
  }
  return {
    form: 'server',
    clusters,
    whyNotElsewhere: clusters.includes('processes')
      ? 'Its nodes are programs of their own, which run in real time on this machine.'
      : 'Its nodes are programs that are installed in containers, and not on this machine.',
    cannot: (cluster) => ({ ...inabilities[cluster], ...cannot }),
    orders: [...(promote ? ['promote'] : []), ...(members ? ['members'] : [])],
    ...(driver !== undefined && { requireStartable: () => requirePackage(driver) }),
    definition,
  };
}

/**
 * Returns the words of a server's command as strings.
 * @throws ServerError if the command is not a list of words
 */
export function wordsOf(command: unknown): [program: string, ...words: string[]] {
  const isWord = (word: unknown): boolean =>
    typeof word === 'number' || (typeof word === 'string' && word !== '');
  if (
    Array.isArray(command) &&
    command.length > 0 &&
    isWord(command[0]) &&
    command.every((word) => word === '' || isWord(word))
  ) {
    return command.map(String) as [string, ...string[]];
  }
  throw new ServerError(
    `A server's command is a list of its words, such as ['python3', 'notes.py', port], and not ${JSON.stringify(command)}.`,
  );
}

/** Returns true if nodes are servers in any language. */
export const isServer = (nodes: ForeignNodes | undefined): nodes is ServerNodes => nodes?.form === 'server';
