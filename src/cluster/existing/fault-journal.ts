// Faults in an existing cluster outlive a splitbrain that is killed. Each run therefore records a fault before injecting it and
// removes it after healing. The journals are kept per user, so that a run finds them from any project or store, also after a
// reboot. A journal holds no commands: those that a warning suggests come from the current target, and are never run.
import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import type { ExistingDefinition, ExistingNode } from '../../api/existing.js';
import { parseAddress } from '../../base/address.js';
import type { NodeCommand } from './injected-faults.js';
import { typed } from './run-command.js';

/** The state that each healing command ends. */
const states = {
  restart: 'killed',
  resume: 'paused',
  heal: 'partitioned',
  resetClock: 'running with a wrong clock',
  freeDisk: 'running with a full disk',
} as const;

const nodeSchema = z.object({ node: z.string(), address: z.string() });
const journalSchema = z.object({
  startedAt: z.iso.datetime(),
  faults: z.array(
    nodeSchema.extend({
      healedBy: z.enum(Object.keys(states) as (keyof typeof states)[]),
      from: nodeSchema.optional(),
    }),
  ),
});

/** Returns the folder of the journals: in the XDG state folder, or among temporary files if that cannot be created. */
function journalFolder(): string {
  try {
    const state = process.env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state');
    const folder = join(state, 'splitbrain', 'faults');
    mkdirSync(folder, { recursive: true });
    return folder;
  } catch {
    const folder = join(tmpdir(), `splitbrain-faults-${process.getuid?.() ?? 0}`);
    mkdirSync(folder, { recursive: true });
    return folder;
  }
}

/** The record of the faults that one run has injected into an existing cluster and not healed. */
export class FaultJournal {
  /** Path of the journal. The file exists only while there are such faults. */
  readonly file: string;
  readonly #folder = journalFolder();
  readonly #startedAt = new Date().toISOString();
  readonly #definition: ExistingDefinition;

  constructor(definition: ExistingDefinition) {
    this.#definition = definition;
    this.file = join(this.#folder, `${randomUUID()}.json`);
  }

  /** Durably replaces the journal by the faults that these commands would heal. */
  record(healing: readonly NodeCommand[]): void {
    if (healing.length === 0) {
      rmSync(this.file, { force: true });
      return;
    }
    const withAddress = (node: string) => ({ node, address: this.#definition.addresses[node] });
    const faults = healing.map(({ name, node, from }) => ({
      healedBy: name,
      ...withAddress(node),
      ...(from !== undefined && { from: withAddress(from) }),
    }));
    const draft = `${this.file}.new`;
    writeFileSync(draft, JSON.stringify({ startedAt: this.#startedAt, faults }), { flush: true });
    renameSync(draft, this.file);
  }

  /**
   * Returns a warning for each earlier run that left faults at any address of this cluster.
   * @param cwd working directory of the target's commands
   */
  warnings(cwd: string): string[] {
    const files = readdirSync(this.#folder).filter((name) => name.endsWith('.json'));
    return files.flatMap((name) => this.#warning(join(this.#folder, name), cwd) ?? []);
  }

  #warning(file: string, cwd: string): string | undefined {
    let journal: z.infer<typeof journalSchema>;
    try {
      journal = journalSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
    } catch {
      // Its run has just healed the last fault, or it is not a journal.
      return undefined;
    }
    const found = journal.faults.flatMap(({ healedBy, from, ...at }) => {
      const node = this.#nodeAt(at);
      if (!node) return [];
      const peer = from && this.#nodeAt(from);
      const state = `${node.node} (${at.address}) may still be ${states[healedBy]}${peer ? ` from ${peer.node}` : ''}`;
      const { commands = {} } = this.#definition;
      const command =
        healedBy === 'heal' ? peer && commands.heal?.({ ...node, from: peer }) : commands[healedBy]?.(node);
      return [{ state, command }];
    });
    if (found.length === 0) return undefined;
    const commands = [
      ['cd', cwd],
      ...found.flatMap(({ command }) => (command ? [command] : [])),
      ['rm', file],
    ];
    return [
      `warning: A run that started at ${journal.startedAt} injected faults that were never undone. They can distort this run.`,
      ...found.map(({ state }) => `  ${state}`),
      'To heal the cluster and clear this warning, type:',
      ...commands.map((command) => `  ${typed(command)}`),
    ].join('\n');
  }

  /** Returns this cluster's node at a recorded address. Its name may have changed since. */
  #nodeAt({ node, address }: z.infer<typeof nodeSchema>): ExistingNode | undefined {
    const { addresses } = this.#definition;
    const name = [node, ...Object.keys(addresses)].find((candidate) => addresses[candidate] === address);
    return name === undefined ? undefined : { node: name, ...parseAddress(address) };
  }
}
