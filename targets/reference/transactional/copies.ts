import type { Value } from 'splitbrain';
import { type Body, ErrorCode, type Host, keyOfStep, type Step } from 'splitbrain/replica';
import type { Gather } from '../parts/gather.js';
import { askLeader } from './ask-leader.js';
import { addTo } from './commit.js';
import { readsOneMoment } from './isolation-rules.js';
import { nextPause } from './next-pause.js';
import type { ReplicaOptions } from './options.js';
import { leaderOf, leadersAmong } from './placement.js';
import type { Procedure } from './procedures.js';
import { Puller } from './puller.js';
import { Table } from './table.js';

type Reply = (answer: Body) => void;

/** A node's copy of the data of one leader. */
interface Copy {
  readonly table: Table;
  readonly puller: Puller;
}

/** Copies of the data of all leaders. Each follows its leader by itself, and transactions that change nothing can read them. */
export class Copies {
  readonly #host: Host;
  readonly #options: ReplicaOptions;
  readonly #gather: Gather;
  readonly #copies: ReadonlyMap<string, Copy>;
  /** Transactions that wait until a copy has some commit. */
  #waiting: (() => boolean)[] = [];

  constructor(host: Host, options: ReplicaOptions, gather: Gather) {
    this.#host = host;
    this.#options = options;
    this.#gather = gather;
    this.#copies = new Map(
      leadersAmong(host.nodes, options).map((leader) => {
        const table = new Table();
        let position = 0;
        const puller = new Puller(host, leader, options.pullMs, 0, (commit) =>
          // Commits get the numbers in which they arrive, because those of partitions need not come in order.
          addTo(table, { at: ++position, rows: commit.rows }, [commit.at, leader], host),
        );
        return [leader, { table, puller }];
      }),
    );
  }

  /** Takes over commits that a leader has sent. */
  receive(leader: string, body: Body): void {
    this.#copies.get(leader)?.puller.receive(body);
    if (this.#waiting.length > 0) this.#waiting = this.#waiting.filter((attempt) => !attempt());
  }

  /** The newest value of each key. */
  get values(): readonly (readonly [key: string, value: Value])[] {
    return [...this.#copies.values()].flatMap(({ table }) => table.values());
  }

  /** Runs a transaction that changes nothing on these copies. */
  run(procedure: Procedure, reply: Reply): void {
    if (this.#options.isolation !== 'strict-serializable' || this.#options.bugs.includes('skip-read-index')) {
      this.#begin(procedure, reply);
      return;
    }
    const [leader = ''] = this.#copies.keys();
    askLeader(this.#gather, leader, { type: 'position' }, this.#options.requestTimeoutMs, (answer) => {
      if (!answer) {
        reply({ type: 'error', code: ErrorCode.temporarilyUnavailable, text: `${leader} does not answer` });
        return;
      }
      const attempt = (): boolean => {
        const isThere = (this.#copies.get(leader)?.puller.position ?? 0) >= (answer['position'] as number);
        if (isThere) this.#begin(procedure, reply);
        return isThere;
      };
      if (!attempt()) this.#waiting.push(attempt);
    });
  }

  #begin(procedure: Procedure, reply: Reply): void {
    const seesSnapshot =
      readsOneMoment(this.#options) && !this.#options.bugs.includes('follower-without-snapshot');
    const snapshot = new Map([...this.#copies].map(([leader, { puller }]) => [leader, puller.position]));
    const done: Step[] = [];
    const goOn = (): void => {
      const step = procedure.next(done);
      if (!step || 'refusal' in step) {
        reply({ type: 'txn_ok', value: procedure.answer(done) });
        return;
      }
      this.#host.after(nextPause(this.#host, this.#options), () => {
        const key = keyOfStep(step);
        const leader = leaderOf(key, this.#host, this.#options);
        const at = seesSnapshot ? snapshot.get(leader) : undefined;
        done.push([step[0], step[1], this.#copies.get(leader)?.table.read(key, at) ?? null]);
        goOn();
      });
    };
    goOn();
  }
}
