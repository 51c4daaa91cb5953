// `existing()`: nodes that are already running, with faults injected by user-defined commands.

import { parseAddress } from '../base/address.js';
import { type Capability, type ClockSetting, type ForeignNodes, unsupportedByCluster } from './cluster.js';
import type { FindLeader } from './leader.js';
import type { VerifiableFault } from './monitor.js';

/** A node, as passed to a fault command. */
export interface ExistingNode {
  /** The node's name. */
  readonly node: string;
  readonly host: string;
  readonly port: number;
}

/** A program and its arguments, run without a shell, or a string that is run by `sh -c`. */
export type Command = readonly (string | number)[] | string;

/**
 * Pairs of commands that inject a fault and undo it. They run on this machine, and must exit with 0 once they have
 * taken effect.
 */
export interface FaultCommands {
  /** Kills the node's process. */
  readonly kill?: (node: ExistingNode) => Command;
  /** Restarts the node's process. */
  readonly restart?: (node: ExistingNode) => Command;
  /** Suspends the node's process. */
  readonly pause?: (node: ExistingNode) => Command;
  /** Resumes the node's process. */
  readonly resume?: (node: ExistingNode) => Command;
  /** Makes the node drop all packets that come from the node `from`. */
  readonly partition?: (link: ExistingNode & { readonly from: ExistingNode }) => Command;
  /** Undoes `partition`. */
  readonly heal?: (link: ExistingNode & { readonly from: ExistingNode }) => Command;
  /** Sets the error of the node's wall clock. */
  readonly setClock?: (node: ExistingNode & ClockSetting) => Command;
  /** Corrects the node's wall clock. */
  readonly resetClock?: (node: ExistingNode) => Command;
  /** Fills the node's disk. */
  readonly fillDisk?: (node: ExistingNode) => Command;
  /** Frees the space, and restarts the node if it has exited. */
  readonly freeDisk?: (node: ExistingNode) => Command;
}

/**
 * Commands that exit with 0 if the fault command of the same name is in effect. They run just before it is undone. Without
 * one, a fault counts only if its node refuses connections or clients notice it.
 */
export type VerifyCommands = Pick<FaultCommands, VerifiableFault>;

/** The argument of `existing`. */
export interface ExistingDefinition {
  /** The client address of each node, by name: `{ n1: 'db1.example:8080' }`. */
  readonly addresses: Readonly<Record<string, string>>;
  /** The commands that inject faults. Without them, runs have no faults. */
  readonly commands?: FaultCommands;
  /** The commands that check whether a fault is in effect. */
  readonly verify?: VerifyCommands;
  /** Asks a node for the leader, so that the report can count leader changes and a `Redirect` needs no destination. */
  readonly leader?: FindLeader<ExistingNode>;
  /** The working directory of the commands. Default: the directory of the target's module. */
  readonly cwd?: string;
  /** How long a command may take. Default: 10,000. */
  readonly commandTimeoutMs?: number;
  /** How long a restarted node may take to accept connections. Default: 30,000. */
  readonly startTimeoutMs?: number;
}

/** The result of `existing`. */
export interface ExistingNodes extends ForeignNodes {
  readonly form: 'existing';
  readonly definition: ExistingDefinition;
}

/** Each command, its inverse, and the capability that the two provide. */
const pairs = [
  ['kill', 'restart', 'kill'],
  ['pause', 'resume', 'pause'],
  ['partition', 'heal', 'partition'],
  ['setClock', 'resetClock', 'clock'],
  ['fillDisk', 'freeDisk', 'diskFull'],
] as const satisfies readonly (readonly [keyof FaultCommands, keyof FaultCommands, Capability])[];

const names: readonly string[] = pairs.flatMap(([inject, undo]) => [inject, undo]);

/**
 * Defines the nodes of an existing cluster, for `defineTarget`. splitbrain neither starts nor stops them.
 * @throws TypeError if an address is invalid or a command lacks its inverse
 */
export function existing(definition: ExistingDefinition): ExistingNodes {
  const { addresses, commands = {}, verify = {} } = definition;
  const nodes = Object.keys(addresses ?? {});
  if (nodes.length === 0) {
    throw new TypeError(
      "An existing cluster needs its addresses: existing({ addresses: { n1: 'db1.example:8080', n2: 'db2.example:8080' } }).",
    );
  }
  for (const [node, address] of Object.entries(addresses)) {
    try {
      parseAddress(address);
    } catch (error) {
      throw new TypeError(`Invalid address of ${node}: ${(error as Error).message}`, { cause: error });
    }
  }
  validateCommands('commands', commands, names);
  validateCommands(
    'verify',
    verify,
    pairs.map(([inject]) => inject),
  );
  const unsupported: Partial<Record<Capability, string>> = { ...unsupportedByCluster.existing };
  for (const [inject, undo, capability] of pairs) {
    if (commands[inject] && commands[undo]) continue;
    if (commands[inject] || commands[undo]) {
      const [has, lacks] = commands[inject] ? [inject, undo] : [undo, inject];
      throw new TypeError(
        `existing({ commands }) has ${has} but not ${lacks}. Every fault must be reversible, so define both or neither.`,
      );
    }
    unsupported[capability] = `existing({ commands }) has no ${inject} and ${undo}`;
  }
  return {
    form: 'existing',
    clusters: ['existing'],
    clusterRestriction: 'Its nodes are already running at fixed addresses.',
    names: nodes,
    unsupported: () => unsupported,
    definition,
  };
}

function validateCommands(field: string, commands: FaultCommands, available: readonly string[]): void {
  for (const [name, command] of Object.entries(commands)) {
    if (!available.includes(name)) {
      throw new TypeError(
        `existing({ ${field} }) has an unknown command "${name}". Available: ${available.join(', ')}.`,
      );
    }
    if (command !== undefined && typeof command !== 'function') {
      throw new TypeError(
        `The command ${name} must be a function that returns a command: ${name}: ({ host }) => ['ssh', host, '…'].`,
      );
    }
  }
}

/** Returns whether nodes were defined with `existing`. */
export const isExisting = (nodes: ForeignNodes | undefined): nodes is ExistingNodes =>
  nodes?.form === 'existing';
