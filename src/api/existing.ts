import { parseAddress } from '../cluster/replica/address.js';
import type { Capability, Inabilities } from './capabilities.js';
import type { ClockSetting } from './cluster.js';
import type { ForeignNodes } from './foreign-nodes.js';

/** A node, as commands get it. */
export interface ExistingNode {
  /** The node's name. */
  readonly node: string;
  readonly host: string;
  readonly port: number;
}

/** A list of a program and its arguments, run without a shell; or a text that `sh -c` runs. */
export type Command = readonly (string | number)[] | string;

/**
 * Commands that inject faults into nodes, each with one that undoes it. They run on this machine, and must exit with 0
 * after they have taken effect.
 */
export interface FaultCommands {
  /** Kills the node's process. */
  readonly kill?: (node: ExistingNode) => Command;
  /** Starts the node's process again. */
  readonly restart?: (node: ExistingNode) => Command;
  /** Stops the node's process without ending it. */
  readonly pause?: (node: ExistingNode) => Command;
  readonly resume?: (node: ExistingNode) => Command;
  /** Makes the node drop all packets from another node, and no others. */
  readonly cut?: (link: ExistingNode & { readonly from: ExistingNode }) => Command;
  readonly heal?: (link: ExistingNode & { readonly from: ExistingNode }) => Command;
  /** Sets the error of the node's wall clock. */
  readonly setClock?: (node: ExistingNode & ClockSetting) => Command;
  /** Sets the node's wall clock to the right time. */
  readonly resetClock?: (node: ExistingNode) => Command;
  /** Fills the disk that the node writes to. */
  readonly fillDisk?: (node: ExistingNode) => Command;
  /** Frees the space again, and starts the node if it has ended. */
  readonly freeDisk?: (node: ExistingNode) => Command;
}

/** Definition of an existing cluster, whose nodes run already. */
export interface ExistingDefinition {
  /** Addresses at which clients reach the nodes, by the nodes' names: `{ n1: 'db1.example:8080' }`. */
  readonly addresses: Readonly<Record<string, string>>;
  /** Commands that inject faults. Default: none, so that runs have no faults. */
  readonly commands?: FaultCommands;
  /** Working directory of the commands. Default: the folder of the target's module. */
  readonly cwd?: string;
  /** Maximum milliseconds for a command. Default: 10,000. */
  readonly commandTimeoutMs?: number;
  /** Maximum milliseconds until a restarted node answers. Default: 30,000. */
  readonly startTimeoutMs?: number;
}

/** Nodes of an existing cluster. */
export interface ExistingNodes extends ForeignNodes {
  readonly form: 'existing';
  readonly definition: ExistingDefinition;
}

/** Each command with the one that undoes it, and the ability of a cluster that has both. */
const pairs = [
  ['kill', 'restart', 'kill'],
  ['pause', 'resume', 'pause'],
  ['cut', 'heal', 'cut'],
  ['setClock', 'resetClock', 'clock'],
  ['fillDisk', 'freeDisk', 'fill'],
] as const satisfies readonly (readonly [keyof FaultCommands, keyof FaultCommands, Capability])[];

const names: readonly string[] = pairs.flatMap(([deed, undoing]) => [deed, undoing]);

const never = 'no command of existing({ commands }) does that';

/**
 * Defines the nodes of an existing cluster, for `defineTarget`. They are neither started nor stopped, and the user's
 * own commands inject faults.
 * @throws TypeError if an address is invalid, or a command lacks the one that undoes it
 */
export function existing(definition: ExistingDefinition): ExistingNodes {
  const { addresses, commands = {} } = definition;
  const nodes = Object.keys(addresses ?? {});
  if (nodes.length === 0) {
    throw new TypeError(
      "A cluster that is there already needs its addresses: existing({ addresses: { n1: 'db1.example:8080', n2: 'db2.example:8080' } }).",
    );
  }
  for (const [node, address] of Object.entries(addresses)) {
    try {
      parseAddress(address);
    } catch (error) {
      throw new TypeError(`The address of ${node}: ${(error as Error).message}`, { cause: error });
    }
  }
  for (const [name, command] of Object.entries(commands)) {
    if (!names.includes(name)) {
      throw new TypeError(
        `existing({ commands }) has an unknown command ${name}. There are: ${names.join(', ')}.`,
      );
    }
    if (command !== undefined && typeof command !== 'function') {
      throw new TypeError(
        `The command ${name} must be a function that returns a command: ${name}: ({ host }) => ['ssh', host, '…'].`,
      );
    }
  }
  const cannot: Partial<Record<Capability, string>> = {
    ...{
      hold: never,
      delay: never,
      lose: never,
      corrupt: never,
      disks: never,
      power: never,
      syncs: never,
      machines: never,
    },
  };
  for (const [deed, undoing, capability] of pairs) {
    if (commands[deed] && commands[undoing]) continue;
    if (commands[deed] || commands[undoing]) {
      const [has, lacks] = commands[deed] ? [deed, undoing] : [undoing, deed];
      throw new TypeError(
        `existing({ commands }) has ${has} but not ${lacks}. What is done to a node must be undone: give both, or neither.`,
      );
    }
    cannot[capability] = `existing({ commands }) has no ${deed} and ${undoing}`;
  }
  const inabilities: Inabilities = cannot;
  return {
    form: 'existing',
    clusters: ['existing'],
    whyNotElsewhere: 'Its nodes are there already, at addresses of their own.',
    names: nodes,
    cannot: () => inabilities,
    definition,
  };
}

/** Returns true if nodes belong to an existing cluster. */
export const isExisting = (nodes: ForeignNodes | undefined): nodes is ExistingNodes =>
  nodes?.form === 'existing';
