import { hash } from 'node:crypto';
import { ReplicaError } from '../../api/host.js';
import { LocalNode, type LocalWorld, type NodeInput } from './local-node.js';

/** A state of one node, and how to get there. */
export interface NodeState {
  readonly id: number;
  /** Hash of everything on which the node's future depends. */
  readonly key: string;
  readonly before: NodeState | undefined;
  readonly input: NodeInput;
  readonly nowMs: number;
  readonly isAlive: boolean;
  /** Number of syncs that have begun and not ended. */
  readonly syncs: number;
  /** Time at which its next timer is due, in milliseconds; Infinity if there is none. */
  readonly due: number;
  /** The steps that are known, by input and time. */
  readonly steps: Map<string | number, NodeStep>;
  /** For each message under way to the node whether it makes no difference, as far as `IdleMessages` has asked. */
  readonly idle: Map<number, boolean>;
}

/** A step of a node: the next state, and the messages that it sends. */
export interface NodeStep {
  readonly to: NodeState;
  readonly sent: readonly number[];
  /** Message of the error with which the replica ended itself; undefined if it did not. */
  readonly failure: string | undefined;
  /** True if the replica asked for the time. */
  readonly readsClock: boolean;
}

/** Number of times that the same events are held to lead to the same state; each takes as long as a step. */
const COMPARED = 100;

const keyOf = (text: string): string => hash('sha256', text, 'base64');

/**
 * The states of one node. A replica is deterministic, so a step is taken only once, however many schedules contain it. Two ways
 * that leave the same state behind lead to the same state here.
 */
export class NodeStates {
  /** Name of the node. */
  readonly node: string;
  readonly #world: LocalWorld;
  readonly #known = new Map<string, NodeState>();
  readonly #all: NodeState[] = [];
  /** Number of times that the same events were seen to lead to the same state. */
  #compared = 0;
  /** The node as the last step has left it. */
  #last: { readonly state: NodeState; readonly live: LocalNode } | undefined;
  readonly first: NodeStep;
  /** Name of an object in some state that cannot be looked into, if there is one. States with such an object are never recognised. */
  hidden: string | undefined;

  constructor(node: string, world: LocalWorld) {
    this.node = node;
    this.#world = world;
    const live = new LocalNode(node, world);
    const sent = live.take('start', 0);
    this.first = {
      to: this.#stateOf(live, undefined, 'start', 0),
      sent,
      failure: undefined,
      readsClock: true,
    };
  }

  get size(): number {
    return this.#all.length;
  }

  get(id: number): NodeState {
    return this.#all[id] as NodeState;
  }

  /** Returns what happens if a node in this state gets an input at a time. */
  step(from: NodeState, input: NodeInput, nowMs: number): NodeStep {
    const key = nowMs === 0 ? input : `${input} ${nowMs}`;
    let step = from.steps.get(key);
    if (!step) from.steps.set(key, (step = this.#take(from, input, nowMs)));
    return step;
  }

  /** Returns whether a message makes no difference to a node in this state, whatever time it is. */
  ignores(state: NodeState, message: number): boolean {
    const { to, sent, failure, readsClock } = this.step(state, message, state.nowMs);
    return to === state && sent.length === 0 && failure === undefined && !readsClock;
  }

  #take(from: NodeState, input: NodeInput, nowMs: number): NodeStep {
    // Often the next step is asked for from where the last one led to.
    const live = this.#last?.state === from ? this.#last.live : this.#live(from);
    const sent = live.take(input, nowMs);
    const { failure, readsClock } = live;
    const to = this.#stateOf(live, from, input, nowMs);
    this.#last = { state: to, live };
    if (this.#compared < COMPARED) this.#compare(this.#live(to), to);
    return { to, sent, failure, readsClock };
  }

  /** Brings a node into a state, the way on which the state was found. */
  #live(state: NodeState): LocalNode {
    const way: NodeState[] = [];
    for (let at: NodeState | undefined = state; at; at = at.before) way.push(at);
    const live = new LocalNode(this.node, this.#world);
    for (const { input, nowMs } of way.reverse()) live.take(input, nowMs);
    return live;
  }

  /** @throws ReplicaError if a node is not in the state to which the same events have led before */
  #compare(live: LocalNode, { key }: NodeState): void {
    this.#compared++;
    const { text, hidden } = live.describe();
    if (hidden !== undefined || this.#world.isPlain || keyOf(text) === key) return;
    throw new ReplicaError(
      `${this.node} came into another state by the same events as before. A replica may depend on its host alone: keep what changes in variables of start, and not of the module, which all nodes share.`,
    );
  }

  #stateOf(live: LocalNode, before: NodeState | undefined, input: NodeInput, nowMs: number): NodeState {
    const { text, hidden } = live.describe();
    this.hidden ??= hidden;
    const key = this.#world.isPlain ? `${this.#all.length}` : keyOf(text);
    let state = this.#known.get(key);
    if (!state) {
      const { isAlive, disk, timers } = live;
      state = {
        ...{ id: this.#all.length, key, before, input, nowMs, isAlive },
        ...{ syncs: disk.pending.length, due: timers.nextDue, steps: new Map(), idle: new Map() },
      };
      this.#all.push(state);
      this.#known.set(key, state);
    }
    return state;
  }
}
