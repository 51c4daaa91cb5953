import type { HistoryEvent } from '../../history/event.js';
import { type ClientInput, type ClientWorld, LocalClient, type OpenRequest } from './local-client.js';

/** A state of one client, and how to get there. */
export interface ClientState {
  readonly id: number;
  readonly before: ClientState | undefined;
  readonly input: ClientInput;
  readonly nowMs: number;
  /** Number of operations that it has not begun. */
  readonly left: number;
  readonly isBusy: boolean;
  readonly requests: readonly OpenRequest[];
  /** Time at which its next timer is due, in milliseconds; Infinity if there is none. */
  readonly due: number;
  /** The steps that are known, by input and time. */
  readonly steps: Map<string, ClientStep>;
}

/** A step of a client: the next state, and the events that it adds to the history. */
export interface ClientStep {
  readonly to: ClientState;
  readonly events: readonly HistoryEvent[];
}

/** The states of one client. Each way leads to a state of its own, until the client has ended all of its operations. */
export class ClientStates {
  readonly #process: number;
  readonly #world: ClientWorld;
  readonly #all: ClientState[] = [];
  #ended: ClientState | undefined;
  readonly first: ClientState;

  constructor(process: number, world: ClientWorld) {
    this.#process = process;
    this.#world = world;
    this.first = this.#stateOf(new LocalClient(process, world), undefined, 'begin', 0);
  }

  get(id: number): ClientState {
    return this.#all[id] as ClientState;
  }

  /** Returns what happens if a client in this state gets an input at a time. */
  step(from: ClientState, input: ClientInput, nowMs: number): ClientStep {
    const key = `${nowMs} ${typeof input === 'string' ? input : JSON.stringify(input)}`;
    let step = from.steps.get(key);
    if (!step) from.steps.set(key, (step = this.#take(from, input, nowMs)));
    return step;
  }

  #take(from: ClientState, input: ClientInput, nowMs: number): ClientStep {
    const way: ClientState[] = [];
    for (let at = from; at.before; at = at.before) way.push(at);
    const live = new LocalClient(this.#process, this.#world);
    for (const one of way.reverse()) live.take(one.input, one.nowMs);
    const events = live.take(input, nowMs);
    return { to: this.#stateOf(live, from, input, nowMs), events };
  }

  #stateOf(
    live: LocalClient,
    before: ClientState | undefined,
    input: ClientInput,
    nowMs: number,
  ): ClientState {
    const { isBusy, requests, nextDue: due, begun } = live;
    const left = (this.#world.plan.clients[this.#process]?.operations.length ?? 0) - begun;
    const hasEnded = left === 0 && !isBusy;
    if (hasEnded && this.#ended) return this.#ended;
    const state = {
      ...{ id: this.#all.length, before, input, nowMs, left, isBusy, requests },
      ...{ due: isBusy ? due : Infinity, steps: new Map<string, ClientStep>() },
    };
    if (hasEnded) this.#ended = state;
    this.#all.push(state);
    return state;
  }
}
