import type { Client, Completion } from '../../api/client.js';
import type { Cluster } from '../../api/cluster.js';
import type { Plan, PlannedOperation } from '../../api/plan.js';
import { type HistoryEvent, QUORUM_READERS } from '../../history/event.js';

/**
 * Returns the first process number of the final phase. No client of the main phase can reach it by retiring processes.
 */
export function firstFinalProcess({ clients }: Pick<Plan, 'clients'>): number {
  const retirable = clients.reduce((most, { operations }) => Math.max(most, operations.length + 1), 1);
  return clients.length * retirable;
}

/**
 * Returns the name under which a client sends messages. It comes from the client's first process; the processes that
 * replace it keep the name.
 */
export function clientName(firstProcess: number): string {
  return `c${firstProcess}`;
}

/** Returns the name of the client to which a process belongs. */
export function clientOf(process: number, plan: Pick<Plan, 'clients' | 'nodes'>): string {
  const final = firstFinalProcess(plan);
  if (process < final) return clientName(process % plan.clients.length);
  const first = process >= QUORUM_READERS ? QUORUM_READERS : final;
  return clientName(first + ((process - first) % plan.nodes.length));
}

/** An event without its index and time. Undefined fields are left out. */
export interface EventDraft extends Pick<HistoryEvent, 'process' | 'type' | 'f' | 'value'> {
  readonly key?: HistoryEvent['key'] | undefined;
  readonly node?: HistoryEvent['node'] | undefined;
  readonly user?: HistoryEvent['user'] | undefined;
  readonly error?: HistoryEvent['error'] | undefined;
  readonly final?: HistoryEvent['final'] | undefined;
}

/** Gives events their indexes and times, and passes each on as it happens. */
export class Recorder {
  readonly #now: () => number;
  readonly #onEvent: (event: HistoryEvent) => void;
  #index = 0;
  #held: HistoryEvent[] | undefined;

  /** @param now returns nanoseconds since the run began */
  constructor(now: () => number, onEvent: (event: HistoryEvent) => void) {
    this.#now = now;
    this.#onEvent = onEvent;
  }

  /** Number of events recorded so far. */
  get count(): number {
    return this.#index;
  }

  record({ process, type, f, key, value, node, user, error, final }: EventDraft): void {
    // Fields are set one by one, because spreading objects for optional fields takes several times as long. Almost all events
    // have a key and a node, and those without have the same shape: V8 reads objects of few shapes much faster.
    const event: { -readonly [Field in keyof HistoryEvent]: HistoryEvent[Field] } = {
      index: this.#index++,
      process,
      type,
      f,
      value,
      time: this.#now(),
      key,
      node,
    };
    if (user !== undefined) event.user = user;
    if (error) event.error = error;
    if (final) event.final = final;
    if (this.#held) this.#held.push(event);
    else this.#onEvent(event);
  }

  /** Holds events back until `release`: whether a poll is the final one is known only when it is over. */
  hold(): void {
    this.#held ??= [];
  }

  /** Passes on the events that were held back; unless `final` is true, they lose their `final` flag. */
  release({ final }: { readonly final: boolean }): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const event of held) {
      const { final: _, ...ordinary } = event;
      this.#onEvent(final ? event : ordinary);
    }
  }
}

/**
 * One client of the plan while it runs. It invokes one operation at a time. After an `info` its process is retired,
 * because that operation may still be under way, and the next process number replaces it, with a new client.
 */
export class Session {
  readonly #cluster: Cluster;
  readonly #connect: (process: number) => Client;
  readonly #recorder: Recorder;
  readonly #name: string;
  readonly #step: number;
  readonly #user: string | undefined;
  #process: number;
  #client: Client;

  /**
   * @param connect makes the client of a process
   * @param process the first process number
   * @param step difference between a retired process number and the next one: the number of clients
   * @param user the user whose device this is, for all of its processes
   */
  constructor(
    cluster: Cluster,
    connect: (process: number) => Client,
    recorder: Recorder,
    process: number,
    step: number,
    user?: string,
  ) {
    this.#cluster = cluster;
    this.#connect = connect;
    this.#recorder = recorder;
    this.#name = clientName(process);
    this.#step = step;
    this.#user = user;
    this.#process = process;
    this.#client = connect(process);
  }

  /** Invokes an operation, and calls back when it has ended, after `timeoutMs` at the latest. */
  invoke(
    operation: PlannedOperation,
    { timeoutMs, final }: { timeoutMs: number; final?: true },
    done: (completion: Completion) => void,
  ): void {
    const cluster = this.#cluster;
    const { f, key, node, value } = operation;
    const process = this.#process;
    const user = this.#user;
    this.#recorder.record({ process, type: 'invoke', f, key, value, node, user, final });

    const deadline = cluster.now() + timeoutMs * 1e6;
    let ended = false;
    const end = (completion: Completion): void => {
      if (ended) return;
      ended = true;
      callOff();
      const { type, value: result, error } = completion;
      this.#recorder.record({ process, type, f, key, value: result, node, user, error, final });
      if (type === 'info') this.#retire();
      done(completion);
    };
    // The time limit holds for the whole operation, also if its client asks several nodes in turn.
    const callOff = cluster.after(timeoutMs + 1, () =>
      end({ type: 'info', value, error: { kind: 'timeout' } }),
    );
    this.#client.invoke(
      operation,
      (to, body, answer) => {
        const leftMs = Math.max(1, (deadline - cluster.now()) / 1e6);
        cluster.request(this.#name, to, body, leftMs, (result) => {
          if (!ended) answer(result);
        });
      },
      end,
    );
  }

  #retire(): void {
    this.#process += this.#step;
    this.#client = this.#connect(this.#process);
  }
}
