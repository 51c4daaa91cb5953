import type { Cluster, RequestResult } from '../../api/cluster.js';
import type { Body } from '../../api/message.js';
import type { Plan } from '../../api/plan.js';
import type { Target } from '../../api/target.js';
import type { HistoryEvent } from '../../history/event.js';
import { Recorder, Session } from '../../run/controller/session.js';
import { LocalTimers } from './local-timers.js';
import type { Messages } from './messages.js';

/** Something that happens to a client: it begins its next operation, its next timer fires, or a request ends. */
export type ClientInput = 'begin' | 'timer' | { readonly request: number; readonly result: RequestResult };

/** The clients of a system, and how they speak to it. */
export interface ClientWorld {
  readonly plan: Plan;
  readonly target: Pick<Target, 'connect'>;
  readonly messages: Messages;
}

/** A request that has not ended. */
export interface OpenRequest {
  /** Id of the request, which its answer repeats. */
  readonly id: number;
  readonly node: string;
  /** Number of the message. */
  readonly message: number;
}

/** Ids of a client's requests begin with its own number times this, so that they do not depend on other clients. */
const IDS_PER_CLIENT = 1_000_000;

/** One client alone. Its requests are collected, and their results come from the search. */
export class LocalClient {
  readonly #operations: Plan['clients'][number]['operations'];
  readonly #timeoutMs: number;
  readonly #session: Session;
  readonly #timers = new LocalTimers();
  readonly #open = new Map<number, OpenRequest & { readonly done: (result: RequestResult) => void }>();
  #events: HistoryEvent[] = [];
  #nowMs = 0;
  #lastId: number;
  /** Number of operations that have begun. */
  begun = 0;
  isBusy = false;

  constructor(process: number, { plan, target, messages }: ClientWorld) {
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
          ...{ options, nodes, workload, keys, process: number, client: process },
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

  get requests(): readonly OpenRequest[] {
    return [...this.#open.values()];
  }

  get nextDue(): number {
    return this.#timers.nextDue;
  }

  /** Lets something happen to the client. Returns the events of its history. */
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
      // Nobody waits for the others any more.
      this.#open.clear();
    });
  }
}
