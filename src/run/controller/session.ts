import type { Client, Completion } from '../../api/client.js';
import type { Cluster } from '../../api/cluster.js';
import type { PlannedOperation } from '../../api/plan.js';
import { clientName } from './client-name.js';
import type { Recorder } from './recorder.js';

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
