// The clients of the model. Each one runs in isolation, and the search decides when its requests complete.

import type { Cluster, RequestResult } from '../../api/cluster.js';
import type { Body } from '../../api/message.js';
import type { Plan } from '../../api/plan.js';
import type { Target } from '../../api/target.js';
import type { HistoryEvent } from '../../history/event.js';
import { Recorder, Session } from '../../run/controller/session.js';
import type { Messages } from './interning.js';
import { LocalTimers, pathTo } from './node.js';

/** An input of a client: it starts its next operation, its next timer fires, or a request completes. */
export type ClientInput = 'begin' | 'timer' | { readonly request: number; readonly result: RequestResult };

/** What all clients of a model share. */
interface ClientContext {
  readonly plan: Plan;
  readonly target: Pick<Target, 'connect'>;
  readonly messages: Messages;
}

/** A pending request. */
interface PendingRequest {
  /** The ID that the response repeats. */
  readonly id: number;
  readonly node: string;
  /** The message's number in `Messages`. */
  readonly message: number;
}

/** Each client has a separate range of request IDs, so that its state does not depend on other clients. */
const IDS_PER_CLIENT = 1_000_000;

/** A single running client. */
class LocalClient {
  readonly #operations: Plan['clients'][number]['operations'];
  readonly #timeoutMs: number;
  readonly #session: Session;
  readonly #timers = new LocalTimers();
  readonly #open = new Map<number, PendingRequest & { readonly done: (result: RequestResult) => void }>();
  #events: HistoryEvent[] = [];
  #nowMs = 0;
  #lastId: number;
  /** Number of operations that have started. */
  begun = 0;
  isBusy = false;

  constructor(process: number, { plan, target, messages }: ClientContext) {
    const { options, nodes, workload, keys, clients, operationTimeoutMs } = plan;
    this.#operations = plan.clients[process]?.operations ?? [];
    this.#timeoutMs = operationTimeoutMs;
    this.#lastId = (process + 1) * IDS_PER_CLIENT;
    const cluster: Pick<Cluster, 'now' | 'after' | 'request'> = {
      now: () => this.#nowMs * 1e6,
      after: (delayMs, action) => {
        const timer = this.#timers.set(this.#nowMs + delayMs, action);
        return () => timer.cancel();
      },
      request: (client, node, body: Body, _timeoutMs, done) => {
        const id = ++this.#lastId;
        const message = messages.number(client, node, { ...body, msg_id: id });
        this.#open.set(id, { id, node, message, done });
      },
    };
    this.#session = new Session(
      cluster as Cluster,
      (number) =>
        target.connect({
          options,
          nodes,
          workload,
          keys,
          process: number,
          client: process,
          nowMs: () => this.#nowMs,
        }),
      new Recorder(
        () => 0,
        (event) => void this.#events.push(event),
      ),
      process,
      clients.length,
      plan.clients[process]?.user,
    );
  }

  get requests(): readonly PendingRequest[] {
    return [...this.#open.values()];
  }

  get nextDue(): number {
    return this.#timers.nextDue;
  }

  /** Applies an input and returns the resulting history events. */
  take(input: ClientInput, nowMs: number): readonly HistoryEvent[] {
    this.#nowMs = nowMs;
    this.#events = [];
    if (input === 'begin') this.#begin();
    else if (input === 'timer') this.#timers.fire();
    else {
      const request = this.#open.get(input.request);
      this.#open.delete(input.request);
      request?.done(input.result);
    }
    return this.#events;
  }

  #begin(): void {
    const operation = this.#operations[this.begun++];
    if (!operation) return;
    this.isBusy = true;
    this.#session.invoke(operation, { timeoutMs: this.#timeoutMs }, () => {
      this.isBusy = false;
      // The operation no longer waits for its other requests.
      this.#open.clear();
    });
  }
}

/** A state of one client, with the input that first led to it. */
export interface ClientState {
  readonly id: number;
  readonly before: ClientState | undefined;
  readonly input: ClientInput;
  readonly nowMs: number;
  /** Number of operations that have not started. */
  readonly left: number;
  readonly isBusy: boolean;
  readonly requests: readonly PendingRequest[];
  /** When its next timer is due, in milliseconds; Infinity if there is none. */
  readonly due: number;
  /** Cached transitions, by input and time. */
  readonly steps: Map<string, ClientStep>;
}

/** A transition of a client: its next state, and the events that it adds to the history. */
interface ClientStep {
  readonly to: ClientState;
  readonly events: readonly HistoryEvent[];
}

/** The state space of one client. States are not deduplicated, except for the final one. */
export class ClientStates {
  readonly #process: number;
  readonly #context: ClientContext;
  readonly #all: ClientState[] = [];
  #ended: ClientState | undefined;
  readonly first: ClientState;

  constructor(process: number, context: ClientContext) {
    this.#process = process;
    this.#context = context;
    this.first = this.#stateOf(new LocalClient(process, context), undefined, 'begin', 0);
  }

  get(id: number): ClientState {
    return this.#all[id] as ClientState;
  }

  /** Returns the transition from a state on an input. Memoized. */
  step(from: ClientState, input: ClientInput, nowMs: number): ClientStep {
    const key = `${nowMs} ${typeof input === 'string' ? input : JSON.stringify(input)}`;
    let step = from.steps.get(key);
    if (!step) from.steps.set(key, (step = this.#take(from, input, nowMs)));
    return step;
  }

  #take(from: ClientState, input: ClientInput, nowMs: number): ClientStep {
    const live = new LocalClient(this.#process, this.#context);
    for (const state of pathTo(from).slice(1)) live.take(state.input, state.nowMs);
    const events = live.take(input, nowMs);
    return { to: this.#stateOf(live, from, input, nowMs), events };
  }

  #stateOf(
    live: LocalClient,
    before: ClientState | undefined,
    input: ClientInput,
    nowMs: number,
  ): ClientState {
    const { isBusy, requests, nextDue, begun } = live;
    const left = (this.#context.plan.clients[this.#process]?.operations.length ?? 0) - begun;
    const hasEnded = left === 0 && !isBusy;
    if (hasEnded && this.#ended) return this.#ended;
    const due = isBusy ? nextDue : Infinity;
    const state = {
      id: this.#all.length,
      before,
      input,
      nowMs,
      left,
      isBusy,
      requests,
      due,
      steps: new Map(),
    };
    if (hasEnded) this.#ended = state;
    this.#all.push(state);
    return state;
  }
}
