// The clients of the model. Each one runs in isolation, and the search decides when its requests complete.

import type { Cluster, RequestResult } from '../../api/cluster.js';
import type { Body } from '../../api/message.js';
import type { Plan, PlannedOperation } from '../../api/plan.js';
import type { Target } from '../../api/target.js';
import { getOrInsert } from '../../base/collections.js';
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

/** The part of a client's state that the search reads. */
interface ClientStatus {
  /** Number of operations that have not started. */
  readonly left: number;
  readonly isBusy: boolean;
  readonly requests: readonly PendingRequest[];
  /** When its next timer is due, in milliseconds; Infinity if there is none. */
  readonly due: number;
}

/** Runs a new client on a sequence of inputs. Returns its final status, and the history events of the last input. */
function runClient(
  client: number,
  { plan, target, messages }: ClientContext,
  inputs: readonly Pick<ClientState, 'input' | 'nowMs'>[],
): { status: ClientStatus; events: readonly HistoryEvent[] } {
  const { options, nodes, workload, keys, clients, operationTimeoutMs: timeoutMs } = plan;
  const operations = [...(clients[client]?.operations ?? [])];
  const timers = new LocalTimers();
  const pending = new Map<number, PendingRequest & { readonly done: (result: RequestResult) => void }>();
  let events: HistoryEvent[] = [];
  let now = 0;
  let lastId = (client + 1) * IDS_PER_CLIENT;
  let isBusy = false as boolean;
  const cluster: Pick<Cluster, 'now' | 'after' | 'request'> = {
    now: () => now * 1e6,
    after(delayMs, action) {
      const timer = timers.set(now + delayMs, action);
      return () => timer.cancel();
    },
    request(from, node, body: Body, _timeoutMs, done) {
      const id = ++lastId;
      pending.set(id, { id, node, message: messages.number(from, node, { ...body, msg_id: id }), done });
    },
  };
  const connect = (process: number) =>
    target.connect({ options, nodes, workload, keys, process, client, nowMs: () => now });
  const recorder = new Recorder(
    () => 0,
    (event) => void events.push(event),
  );
  const session = new Session(cluster, connect, recorder, client, clients.length, clients[client]?.user);
  const complete = (): void => {
    isBusy = false;
    // The operation no longer waits for its other requests.
    pending.clear();
  };
  for (const { input, nowMs } of inputs) {
    now = nowMs;
    events = [];
    if (input === 'timer') timers.fire();
    else if (input === 'begin') {
      isBusy = true;
      session.invoke(operations.shift() as PlannedOperation, { timeoutMs }, complete);
    } else {
      const request = pending.get(input.request);
      pending.delete(input.request);
      request?.done(input.result);
    }
  }
  const due = isBusy ? timers.nextDue : Infinity;
  return { status: { left: operations.length, isBusy, requests: [...pending.values()], due }, events };
}

/** A state of one client, with the input that first led to it. */
export interface ClientState extends ClientStatus {
  readonly id: number;
  readonly before: ClientState | undefined;
  readonly input: ClientInput;
  readonly nowMs: number;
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
    this.first = this.#stateOf(runClient(process, context, []).status, undefined, 'begin', 0);
  }

  get(id: number): ClientState {
    return this.#all[id] as ClientState;
  }

  /** Returns the transition from a state on an input. Memoized. */
  step(from: ClientState, input: ClientInput, nowMs: number): ClientStep {
    const key = `${nowMs} ${typeof input === 'string' ? input : JSON.stringify(input)}`;
    return getOrInsert(from.steps, key, () => {
      const inputs = [...pathTo(from).slice(1), { input, nowMs }];
      const { status, events } = runClient(this.#process, this.#context, inputs);
      return { to: this.#stateOf(status, from, input, nowMs), events };
    });
  }

  #stateOf(
    status: ClientStatus,
    before: ClientState['before'],
    input: ClientInput,
    nowMs: number,
  ): ClientState {
    const hasEnded = status.left === 0 && !status.isBusy;
    if (hasEnded && this.#ended) return this.#ended;
    const state = { ...status, id: this.#all.length, before, input, nowMs, steps: new Map() };
    if (hasEnded) this.#ended = state;
    this.#all.push(state);
    return state;
  }
}
