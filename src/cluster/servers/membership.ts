import { setTimeout as sleep } from 'node:timers/promises';
import { FaultNotAppliedError } from '../../api/fault.js';
import type { MemberCommands, ServerContext, ServerDefinition } from '../../api/server.js';
import type { KeptNodes } from './kept-nodes.js';
import { JOIN_TIMEOUT_MS, untilJoined } from './until-joined.js';
import { within } from './within.js';

/** Milliseconds between two attempts of the operator. */
const AGAIN_MS = 250;

/** Maximum milliseconds in which a member carries out a change. */
const CHANGE_WITHIN_MS = 10_000;

/** Servers of which an operator makes some members, and his commands for it. */
export interface MembershipOptions {
  readonly definition: Pick<ServerDefinition, 'joined' | 'joinTimeoutMs'>;
  readonly commands: MemberCommands;
  readonly nodes: readonly string[];
  /** Returns a node's description, with the addresses at which this machine reaches it. */
  readonly placeOf: (node: string) => ServerContext;
  readonly kept: KeptNodes;
  /** Aborted when the cluster is stopped. */
  readonly signal: AbortSignal;
}

/** The members of a cluster of servers, which an operator changes one after the other. */
export class Membership {
  readonly #options: MembershipOptions;
  readonly #members: Set<string>;
  /** Members that were added, and do not work together with the others yet. */
  readonly #joining = new Set<string>();
  #wanted: readonly string[];
  #work: Promise<void> | undefined;
  /** Time at which the operator gives up if no change has succeeded until then, by `performance.now()`. */
  #deadline = 0;
  /** Number of changes that have succeeded. */
  #changes = 0;
  #failure: Error | undefined;

  constructor(options: MembershipOptions) {
    this.#options = options;
    this.#members = new Set(options.nodes);
    this.#wanted = options.nodes;
  }

  /**
   * Makes these nodes, and no others, the members, as soon as that succeeds. Returns a function that makes all nodes members again.
   * It throws the last failure if no change succeeds for a long time, and `FaultNotAppliedError` if none was made from the beginning.
   */
  change(nodes: readonly string[]): () => Promise<void> {
    const before = this.#changes;
    this.#failure = undefined;
    // The operator tries again and again, and the end says whether that was in vain.
    this.#become(nodes).catch(() => {});
    return async () => {
      await this.#become(this.#options.nodes);
      if (this.#changes > before) return;
      throw new FaultNotAppliedError('The members have not changed', { cause: this.#failure });
    };
  }

  /** Resolves when these nodes are the members, or those of a later call. */
  async #become(nodes: readonly string[]): Promise<void> {
    this.#wanted = nodes;
    this.#waitLonger();
    this.#work ??= this.#changeAll().finally(() => (this.#work = undefined));
    await this.#work;
  }

  #waitLonger(): void {
    this.#deadline = performance.now() + (this.#options.definition.joinTimeoutMs ?? JOIN_TIMEOUT_MS);
  }

  async #changeAll(): Promise<void> {
    const { signal } = this.#options;
    while (!signal.aborted) {
      // Members are added first, so that there always is one.
      const added = this.#wanted.find((node) => !this.#members.has(node));
      const removed = [...this.#members].find((node) => !this.#wanted.includes(node));
      const [joining] = this.#joining;
      try {
        if (joining !== undefined) await this.#join(joining);
        else if (added !== undefined) await this.#add(added);
        else if (removed !== undefined) await this.#remove(removed);
        else return;
        this.#waitLonger();
        this.#changes++;
      } catch (error) {
        this.#failure = error as Error;
        if (performance.now() > this.#deadline) throw error;
        await sleep(AGAIN_MS);
      }
    }
  }

  async #remove(node: string): Promise<void> {
    const { commands, kept } = this.#options;
    // Some servers end by themselves when they are no members any more. They have not crashed.
    kept.keep([node]);
    try {
      await this.#atOneOf(
        [...this.#members].filter((other) => other !== node),
        'remove',
        node,
        commands.remove,
      );
    } catch (error) {
      await kept.release([node]);
      throw error;
    }
    this.#members.delete(node);
    await kept.empty([node]);
  }

  async #add(node: string): Promise<void> {
    const { commands, kept } = this.#options;
    const others = [...this.#members];
    await this.#atOneOf(others, 'add', node, commands.add);
    // It must not be emptied again, as the others may rely on what it has acknowledged.
    this.#members.add(node);
    this.#joining.add(node);
    await kept.join(node, others);
  }

  /** Waits until a new member works together with the others. */
  async #join(node: string): Promise<void> {
    const { kept, definition, placeOf, signal } = this.#options;
    await kept.start([node]);
    const [late] = await untilJoined({ definition, placeOf, nodes: [node] }, signal);
    if (late) throw new Error(`${node} ${late.reason}`);
    this.#joining.delete(node);
  }

  /** Asks one member after the other for a change, until one of them has done it. */
  async #atOneOf(
    members: readonly string[],
    what: string,
    node: string,
    command: MemberCommands['add'],
  ): Promise<void> {
    const { placeOf } = this.#options;
    const errors: unknown[] = [];
    for (const member of members) {
      try {
        const done = command(placeOf(node), placeOf(member));
        await within(CHANGE_WITHIN_MS, done, `${member} did not ${what} ${node}`);
        return;
      } catch (error) {
        errors.push(error);
      }
    }
    throw errors[0];
  }
}
