import type { RequestResult } from '../../api/cluster.js';
import type { StartReplica } from '../../api/host.js';
import type { Plan } from '../../api/plan.js';
import type { Target } from '../../api/target.js';
import { NEMESIS, REPLICA_CRASH } from '../../history/event.js';
import type { StepKind } from '../../run/schedule.js';
import { type ClientState, ClientStates } from './client-states.js';
import { Histories } from './histories.js';
import { IdleMessages, type NodeIn } from './idle-messages.js';
import type { ClientInput } from './local-client.js';
import type { NodeInput } from './local-node.js';
import { Messages } from './messages.js';
import { type NodeState, NodeStates } from './node-states.js';

/** A step of a schedule. `at` is the number of a node, of a client or of a message. */
export interface Step {
  readonly kind: StepKind;
  readonly at: number;
}

/** The next state after a step. */
export interface Next {
  readonly state: SystemState;
  /** Number of the node that crashes before its disk has synced what the step gave it; undefined if none does. */
  readonly crashed?: number;
}

/**
 * A state of the whole system between two steps, as numbers: of crashes and pauses that may still happen, of the time, of the
 * history, of each node's state, of each client's state, and of the messages under way, in ascending order.
 */
export type SystemState = readonly number[];

const [CRASHES, PAUSES, TIME, HISTORY, NODES] = [0, 1, 2, 3, 4];

/** Maximum number of messages and timers while the system is left alone. */
const MAX_WHILE_CALM = 100_000;

export interface SystemOptions {
  readonly plan: Plan;
  readonly target: Pick<Target, 'connect'>;
  readonly start: StartReplica;
  /** Maximum number of crashes in a schedule. */
  readonly crashes: number;
  /** True to tell all ways to a state apart, and to try also when messages arrive that make no difference. For tests. */
  readonly isPlain?: boolean;
}

/** A replicated system with its clients, whose next step is chosen by a search. */
export class System {
  readonly messages = new Messages();
  readonly histories = new Histories();
  readonly idle = new IdleMessages(this.messages);
  readonly nodes: readonly NodeStates[];
  readonly clients: readonly ClientStates[];
  readonly first: SystemState;
  readonly #nodeNumbers: ReadonlyMap<string, number>;
  /** Numbers of the nodes that get each message; undefined for clients. */
  readonly #receivers: (number | undefined)[] = [];
  /** Times at which something has happened, in milliseconds. */
  readonly #times = [0];
  /** Positions in a state: of the first client, and of the first message. */
  readonly #firstClient: number;
  readonly #firstMessage: number;
  readonly #isPlain: boolean;
  /** Duration of a pause, in milliseconds. */
  readonly #pauseMs: number;

  constructor({ plan, target, start, crashes, isPlain = false }: SystemOptions) {
    const { messages } = this;
    const { seed, nodes, bugs } = plan;
    const world = { seed, nodes, start, messages, isPlain, options: { ...plan.options, bugs } };
    this.#isPlain = isPlain;
    this.#pauseMs = plan.quiescenceMs;
    this.#nodeNumbers = new Map(nodes.map((node, index) => [node, index]));
    this.nodes = nodes.map((node) => new NodeStates(node, world));
    this.clients = plan.clients.map((_, index) => new ClientStates(index, { plan, target, messages }));
    this.#firstClient = NODES + nodes.length;
    this.#firstMessage = this.#firstClient + this.clients.length;
    const first = [
      ...[crashes, 0, 0, 0],
      ...this.nodes.map((states) => states.first.to.id),
      ...this.clients.map((states) => states.first.id),
    ];
    for (const states of this.nodes) for (const message of states.first.sent) this.#send(first, message);
    this.#sync(first);
    this.#calm(first, 0);
    this.first = this.#settled(first);
  }

  /** Lets messages arrive in the order in which they were sent, and timers fire, until none is under way and it is `untilMs`. */
  #calm(draft: number[], untilMs: number): void {
    for (let count = 0; count < MAX_WHILE_CALM; count++) {
      const place = draft.findIndex(
        (message, index) => index >= this.#firstMessage && !this.messages.isOrphan(message),
      );
      if (place >= 0) {
        const [message] = draft.splice(place, 1);
        this.#deliver(draft, message as number);
      } else {
        const due = this.nodes.map((_, index) => this.#node(draft, index).due);
        const next = Math.min(...due);
        if (next > untilMs) return;
        this.#advance(draft, next);
        this.#takeNode(draft, due.indexOf(next), 'timer');
      }
      this.#sync(draft);
    }
  }

  /** Returns the number of the history of a state. */
  historyOf = (state: SystemState): number => state[HISTORY] as number;

  /** Returns the time of a state in milliseconds. */
  timeOf = (state: SystemState): number => this.#times[state[TIME] as number] as number;

  /** Returns the numbers of the messages that are under way. */
  messagesIn = (state: SystemState): readonly number[] =>
    state.slice(this.#firstMessage).map((message) => this.messages.original(message));

  /** Returns whether every operation has ended. */
  hasEnded(state: SystemState): boolean {
    for (let i = 0; i < this.clients.length; i++) {
      const { left, isBusy } = this.#client(state, i);
      if (left > 0 || isBusy) return false;
    }
    return true;
  }

  /** Returns all steps that are possible in a state, always in the same order. */
  steps(state: SystemState): Step[] {
    const steps: Step[] = [];
    for (let i = 0; i < this.clients.length; i++) {
      const { left, isBusy } = this.#client(state, i);
      if (left > 0 && !isBusy) steps.push({ kind: 'begin', at: i });
    }
    for (let i = this.#firstMessage; i < state.length; i++) {
      // Two messages that are the same in all respects are one choice.
      if (state[i] !== state[i - 1] || i === this.#firstMessage) {
        steps.push({ kind: 'deliver', at: state[i] as number });
      }
    }
    if (this.#isQuiet(state)) this.#addTime(state, steps);
    for (let i = 0; i < this.nodes.length; i++) {
      if (!this.#node(state, i).isAlive) steps.push({ kind: 'restart', at: i });
      else if ((state[CRASHES] as number) > 0) steps.push({ kind: 'crash', at: i });
    }
    return steps;
  }

  /** Returns whether no message is under way that must arrive. What a crashed node has sent may be lost. */
  #isQuiet(state: SystemState): boolean {
    for (let i = this.#firstMessage; i < state.length; i++) {
      if (!this.messages.isOrphan(state[i] as number)) return false;
    }
    return true;
  }

  /**
   * Adds the steps by which time goes on. While an operation waits, these are the next timers, of whichever nodes and clients they
   * are. Otherwise nodes that greet each other now and then would do so for ever, so there is only one pause after each crash.
   */
  #addTime(state: SystemState, steps: Step[]): void {
    const nodes = this.nodes.map((_, index) => this.#node(state, index).due);
    if (!this.clients.some((_, index) => this.#client(state, index).isBusy)) {
      const isOfUse = Math.min(...nodes) <= this.timeOf(state) + this.#pauseMs;
      if ((state[PAUSES] as number) > 0 && isOfUse) steps.push({ kind: 'pause', at: 0 });
      return;
    }
    const clients = this.clients.map((_, index) => this.#client(state, index).due);
    const next = Math.min(...nodes, ...clients);
    if (next === Infinity) return;
    for (const [index, due] of nodes.entries()) if (due === next) steps.push({ kind: 'timer', at: index });
    for (const [index, due] of clients.entries())
      if (due === next) steps.push({ kind: 'client-timer', at: index });
  }

  /**
   * Returns the states to which a step can lead. Disks sync at once, unless a crash comes first: then there is a state for each node
   * that can crash.
   */
  after(state: SystemState, { kind, at }: Step): readonly Next[] {
    const draft = state.slice();
    switch (kind) {
      case 'begin':
        this.#takeClient(draft, at, 'begin');
        break;
      case 'deliver':
        draft.splice(draft.indexOf(at, this.#firstMessage), 1);
        this.#deliver(draft, at);
        break;
      case 'timer':
        this.#advance(draft, this.#node(draft, at).due);
        this.#takeNode(draft, at, 'timer');
        break;
      case 'client-timer':
        this.#advance(draft, this.#client(draft, at).due);
        this.#takeClient(draft, at, 'timer');
        break;
      case 'pause':
        draft[PAUSES] = (draft[PAUSES] as number) - 1;
        this.#calm(draft, this.timeOf(draft) + this.#pauseMs);
        break;
      case 'restart':
        this.#takeNode(draft, at, 'start');
        break;
      case 'crash':
        this.#crash(draft, at);
    }
    const nexts: Next[] = [];
    if ((draft[CRASHES] as number) > 0) {
      for (let node = 0; node < this.nodes.length; node++) {
        if (this.#node(draft, node).syncs === 0) continue;
        const crashed = draft.slice();
        this.#crash(crashed, node);
        this.#sync(crashed);
        nexts.push({ state: this.#settled(crashed), crashed: node });
      }
    }
    this.#sync(draft);
    nexts.unshift({ state: this.#settled(draft) });
    return nexts;
  }

  #node(state: SystemState, index: number): NodeState {
    return (this.nodes[index] as NodeStates).get(state[NODES + index] as number);
  }

  #client(state: SystemState, index: number): ClientState {
    return (this.clients[index] as ClientStates).get(state[this.#firstClient + index] as number);
  }

  /** Returns the number of the node that gets a message; undefined if a client does. */
  #receiver(message: number): number | undefined {
    if (!(message in this.#receivers)) {
      this.#receivers[message] = this.#nodeNumbers.get(this.messages.get(message).dest);
    }
    return this.#receivers[message];
  }

  /** Lets time go on until `toMs`. */
  #advance(draft: number[], toMs: number): void {
    if (toMs <= this.timeOf(draft)) return;
    const known = this.#times.indexOf(toMs);
    draft[TIME] = known < 0 ? this.#times.push(toMs) - 1 : known;
  }

  /** Returns whether it makes no difference when a message arrives. */
  #isIdle(draft: SystemState, message: number): boolean {
    const to = this.#receiver(message);
    if (to === undefined) return false;
    const from = this.#nodeNumbers.get(this.messages.get(message).src);
    return this.idle.has(
      this.#nodeIn(draft, to),
      this.messages.original(message),
      from === undefined ? undefined : this.#nodeIn(draft, from),
    );
  }

  #nodeIn(state: SystemState, index: number): NodeIn {
    return { states: this.nodes[index] as NodeStates, state: this.#node(state, index) };
  }

  /** Sorts the messages, and leaves out those that make no difference any more. */
  #settled(draft: number[]): SystemState {
    const first = this.#firstMessage;
    let end = first;
    for (let from = first; from < draft.length; from++) {
      const message = draft[from] as number;
      if (!this.#isPlain && this.#isIdle(draft, message)) continue;
      // Nearly all of them are in order already, and there are few: nothing is faster than to insert them.
      let place = end++;
      for (; place > first && (draft[place - 1] as number) > message; place--) {
        draft[place] = draft[place - 1] as number;
      }
      draft[place] = message;
    }
    draft.length = end;
    return draft;
  }

  /** Ends all syncs. */
  #sync(draft: number[]): void {
    for (let i = 0; i < this.nodes.length; i++) {
      while (this.#node(draft, i).syncs > 0) this.#takeNode(draft, i, 'sync');
    }
  }

  #takeNode(draft: number[], index: number, input: NodeInput): void {
    const states = this.nodes[index] as NodeStates;
    const { to, sent, failure } = states.step(this.#node(draft, index), input, this.timeOf(draft));
    draft[NODES + index] = to.id;
    for (const message of sent) this.#send(draft, message);
    if (failure === undefined) return;
    const value = { id: REPLICA_CRASH, kind: REPLICA_CRASH, nodes: [states.node], why: failure };
    const event = { index: 0, time: 0, process: NEMESIS, type: 'info', f: 'inject', value } as const;
    draft[HISTORY] = this.histories.with(draft[HISTORY] as number, event);
    this.#lose(draft, states.node);
  }

  #crash(draft: number[], index: number): void {
    draft[CRASHES] = (draft[CRASHES] as number) - 1;
    draft[PAUSES] = (draft[PAUSES] as number) + 1;
    this.#takeNode(draft, index, 'crash');
    this.#lose(draft, (this.nodes[index] as NodeStates).node);
  }

  /**
   * Loses the messages on their way to a node that has ended, and resets its clients' connections. What the node itself has sent may
   * arrive at any time, or never.
   */
  #lose(draft: number[], node: string): void {
    for (const message of draft.splice(this.#firstMessage)) {
      const { src, dest } = this.messages.get(message);
      if (dest !== node) draft.push(src === node ? this.messages.orphan(message) : message);
    }
    for (let client = 0; client < this.clients.length; client++) {
      for (const request of this.#client(draft, client).requests) {
        if (request.node === node) this.#answer(draft, client, request.id, { kind: 'reset' });
      }
    }
  }

  /** Sends a message of a node. A client that waits for nothing else hears its answer at once. */
  #send(draft: number[], message: number): void {
    const node = this.#receiver(message);
    if (node !== undefined) {
      if (this.#node(draft, node).isAlive) draft.push(message);
      return;
    }
    const { dest, body } = this.messages.get(message);
    const { requests } = this.#client(draft, clientNumber(dest));
    if (!requests.some(({ id }) => id === body.in_reply_to)) return;
    if (requests.length === 1) this.#deliver(draft, message);
    else draft.push(message);
  }

  #deliver(draft: number[], message: number): void {
    const node = this.#receiver(message);
    if (node !== undefined) {
      this.#takeNode(draft, node, this.messages.original(message));
      return;
    }
    const { dest, body } = this.messages.get(message);
    this.#answer(draft, clientNumber(dest), body.in_reply_to as number, { kind: 'reply', body });
  }

  #answer(draft: number[], client: number, request: number, result: RequestResult): void {
    const { requests } = this.#client(draft, client);
    if (requests.some(({ id }) => id === request)) this.#takeClient(draft, client, { request, result });
  }

  #takeClient(draft: number[], index: number, input: ClientInput): void {
    const before = this.#client(draft, index);
    const { to, events } = (this.clients[index] as ClientStates).step(before, input, this.timeOf(draft));
    draft[this.#firstClient + index] = to.id;
    for (const event of events) {
      draft[HISTORY] = this.histories.with(draft[HISTORY] as number, event);
    }
    const fresh = to.requests.filter(({ id }) => !before.requests.some((old) => old.id === id));
    for (const { id, node, message } of fresh) {
      const number = this.#nodeNumbers.get(node) as number;
      if (!this.#node(draft, number).isAlive) this.#answer(draft, index, id, { kind: 'refused' });
      // An operation may begin at any time, so its only request need not travel.
      else if (input === 'begin' && fresh.length === 1) this.#deliver(draft, message);
      else draft.push(message);
    }
  }
}

/** Returns the number of a client from the name under which it sends messages, such as `c1`. */
const clientNumber = (name: string): number => Number(name.slice(1));
