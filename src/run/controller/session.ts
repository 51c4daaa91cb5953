import type { Client, Completion } from '../../api/client.js';
import type { Cluster } from '../../api/cluster.js';
import type { Plan, PlannedOperation } from '../../api/plan.js';
import { type HistoryEvent, QUORUM_READERS } from '../../history/event.js';

/** Returns the first process number of the final phase, which no workload client can reach by retiring processes. */
export function firstFinalProcess({ clients }: Pick<Plan, 'clients'>): number {
  const retirable = clients.reduce((max, { operations }) => Math.max(max, operations.length + 1), 1);
  return clients.length * retirable;
}

/** A client is named after its first process, and keeps that name when the process is retired. */
const clientName = (firstProcess: number): string => `c${firstProcess}`;

/** Returns the name of the client to which a process belongs. */
export function clientOf(process: number, plan: Pick<Plan, 'clients' | 'nodes'>): string {
  const final = firstFinalProcess(plan);
  if (process < final) return clientName(process % plan.clients.length);
  const first = process >= QUORUM_READERS ? QUORUM_READERS : final;
  return clientName(first + ((process - first) % plan.nodes.length));
}

/** An event without its index and time. */
export interface EventDraft extends Pick<HistoryEvent, 'process' | 'type' | 'f' | 'value'> {
  readonly key?: HistoryEvent['key'] | undefined;
  readonly node?: HistoryEvent['node'] | undefined;
  readonly user?: HistoryEvent['user'] | undefined;
  readonly error?: HistoryEvent['error'] | undefined;
  readonly final?: HistoryEvent['final'] | undefined;
}

/** Numbers and timestamps events, and passes them on as they occur. */
export class Recorder {
  readonly #now: () => number;
  readonly #onEvent: (event: HistoryEvent) => void;
  #index = 0;
  #held: HistoryEvent[] | undefined;

  /** @param now returns the nanoseconds since the start of the run */
  constructor(now: () => number, onEvent: (event: HistoryEvent) => void) {
    this.#now = now;
    this.#onEvent = onEvent;
  }

  /** Number of events recorded so far. */
  get count(): number {
    return this.#index;
  }

  record({ process, type, f, key, value, node, user, error, final }: EventDraft): void {
    // Optional fields are assigned, because spreading is several times slower. `key` and `node` are always present,
    // so that most events share one hidden class in V8.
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

  /** Buffers events until `release`, because a poll is known to be the final one only when it has finished. */
  hold(): void {
    this.#held ??= [];
  }

  /** Passes on the buffered events. Unless `final` is true, their `final` flag is removed. */
  release({ final }: { readonly final: boolean }): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const event of held) {
      const { final: _, ...ordinary } = event;
      this.#onEvent(final ? event : ordinary);
    }
  }
}

/** The part of a cluster that clients use. */
export type Transport = Pick<Cluster, 'now' | 'after' | 'request'>;

/**
 * A running client, which invokes one operation at a time. As in Jepsen, an indeterminate result (`info`) retires its
 * process, because the operation may still take effect. The session continues with a new process and a new client.
 */
export class Session {
  readonly #cluster: Transport;
  readonly #connect: (process: number) => Client;
  readonly #recorder: Recorder;
  readonly #name: string;
  readonly #step: number;
  readonly #user: string | undefined;
  #process: number;
  #client: Client;

  /**
   * @param connect creates the client of a process
   * @param process the first process number
   * @param step the difference between a retired process number and the next one: the number of concurrent sessions
   * @param user the user to whom all of these processes belong
   */
  constructor(
    cluster: Transport,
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

  /** Invokes an operation, and calls `done` when it completes or times out. */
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
    let isComplete = false;
    const complete = (completion: Completion): void => {
      if (isComplete) return;
      isComplete = true;
      cancelTimeout();
      const { type, value: result, error, node: lastNode = node } = completion;
      this.#recorder.record({ process, type, f, key, value: result, node: lastNode, user, error, final });
      if (type === 'info') this.#retire();
      done(completion);
    };
    // The timeout covers the whole operation, even if the client tries several nodes.
    const cancelTimeout = cluster.after(timeoutMs + 1, () =>
      complete({ type: 'info', value, error: { kind: 'timeout' } }),
    );
    this.#client.invoke(
      operation,
      (to, body, onResponse) => {
        const remainingMs = Math.max(1, (deadline - cluster.now()) / 1e6);
        cluster.request(this.#name, to, body, remainingMs, (result) => {
          if (!isComplete) onResponse(result);
        });
      },
      complete,
    );
  }

  #retire(): void {
    this.#process += this.#step;
    this.#client = this.#connect(this.#process);
  }
}
