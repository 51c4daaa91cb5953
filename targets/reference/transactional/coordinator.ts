import { type Body, ErrorCode, type Host, isReadStep, keyOfStep, type Step } from 'splitbrain/replica';
import type { Gather } from '../parts/gather.js';
import { askLeader } from './ask-leader.js';
import type { TransactionalBug } from './bugs.js';
import { type IsolationRules, isolationRules } from './isolation-rules.js';
import type { Journal, JournalRecord } from './journal.js';
import { nextPause } from './next-pause.js';
import type { ReplicaOptions } from './options.js';
import type { Answer } from './partition.js';
import { leaderOf } from './placement.js';
import type { Procedure } from './procedures.js';
import type { Transaction } from './transaction.js';

type Reply = (answer: Body) => void;

/** A running transaction. */
interface Run {
  readonly transaction: Transaction;
  readonly procedure: Procedure;
  readonly reply: Reply;
  /** Steps that are done, reads with what they have read. */
  readonly done: Step[];
  /** Number of steps that each leader has had since the last commit. */
  readonly steps: Map<string, number>;
  /** True if something has changed since the last commit. */
  hasChanged: boolean;
  /** True if some of the steps are committed already. */
  isHalfDone: boolean;
}

const error = (code: number, text: string): Body => ({ type: 'error', code, text });

/**
 * Runs transactions: it sends their steps to the leaders of the data, and decides whether they are committed. If several leaders
 * take part, all must be prepared first (two-phase commit; Gray, "Notes on data base operating systems", 1978).
 */
export class Coordinator {
  readonly #host: Host;
  readonly #options: ReplicaOptions;
  readonly #rules: IsolationRules;
  readonly #journal: Journal;
  readonly #gather: Gather;
  readonly #life: number;
  /** Numbers of the commits of all transactions that were committed. */
  readonly #decided = new Map<string, number>();
  readonly #running = new Set<string>();
  #begun = 0;
  #lastCommit = 0;

  constructor(host: Host, options: ReplicaOptions, journal: Journal, gather: Gather, life: number) {
    this.#host = host;
    this.#options = options;
    this.#rules = isolationRules(options);
    this.#journal = journal;
    this.#gather = gather;
    this.#life = life;
  }

  /** Repeats a record of an earlier life. */
  recover(record: JournalRecord): void {
    if ('at' in record && !this.#has('reset-sequence'))
      this.#lastCommit = Math.max(this.#lastCommit, record.at);
    if ('decided' in record) this.#decided.set(record.decided, record.at);
  }

  /** Returns the number of the next commit. */
  nextCommit(atLeast = 0): number {
    return (this.#lastCommit = Math.max(this.#lastCommit + 1, atLeast));
  }

  /** Runs a transaction, and answers its client when it has ended. */
  run(procedure: Procedure, reply: Reply): void {
    this.#continue({
      transaction: this.#begin(),
      procedure,
      reply,
      done: [],
      steps: new Map(),
      hasChanged: false,
      isHalfDone: false,
    });
  }

  /** Returns the number of a transaction's commit; undefined if it was not committed. */
  commitOf(id: string): number | undefined {
    return this.#decided.get(id);
  }

  /** Tells a leader how a transaction has ended, if it has. */
  tell(leader: string, id: string): void {
    if (!this.#running.has(id)) this.#host.send(leader, { type: 'end', id, at: this.#decided.get(id) });
  }

  #begin(): Transaction {
    const age = ++this.#begun;
    const id = `${this.#host.id}.${this.#life}.${age}`;
    this.#running.add(id);
    return { id, coordinator: this.#host.id, age, snapshot: this.#lastCommit };
  }

  #continue(run: Run): void {
    const step = run.procedure.next(run.done);
    if (!step) this.#commit(run, () => run.reply({ type: 'txn_ok', value: run.procedure.answer(run.done) }));
    else if ('refusal' in step) this.#giveUp(run, ErrorCode.preconditionFailed, step.refusal);
    else {
      this.#host.after(nextPause(this.#host, this.#options), () => this.#carryOut(run, step));
    }
  }

  #carryOut(run: Run, step: Step): void {
    const { transaction, done, steps } = run;
    const leader = leaderOf(keyOfStep(step), this.#host, this.#options);
    const number = steps.get(leader) ?? 0;
    steps.set(leader, number + 1);
    this.#ask(leader, { type: 'step', transaction, number, step, msg_id: undefined }, (answer) => {
      if ('refused' in answer) {
        this.#giveUp(run, ErrorCode.txnConflict, answer.refused);
        return;
      }
      done.push(isReadStep(step) ? [step[0], step[1], answer.value] : step);
      run.hasChanged ||= !isReadStep(step);
      if (this.#rules.isEachStepAlone) this.#commit(run, () => this.#goOn(run));
      else this.#continue(run);
    });
  }

  /** Continues after a step that is committed, with the next one as a transaction of its own. */
  #goOn(run: Run): void {
    this.#continue({
      ...run,
      transaction: this.#begin(),
      steps: new Map(),
      hasChanged: false,
      isHalfDone: run.isHalfDone || run.hasChanged,
    });
  }

  #commit(run: Run, done: () => void): void {
    const { transaction, hasChanged } = run;
    const { id } = transaction;
    // A snapshot, or single reads of what was committed, need no consent.
    if (!hasChanged && !this.#rules.locksReads) {
      this.#end(run);
      done();
      return;
    }
    this.#prepare(run, (refused) => {
      if (refused !== undefined) {
        this.#giveUp(run, ErrorCode.txnConflict, refused);
        return;
      }
      const at = this.nextCommit();
      const finish = (): void => {
        this.#decided.set(id, at);
        this.#end(run, at);
        done();
      };
      const isEarly = this.#has('ack-before-fsync');
      this.#journal.write({ decided: id, at }, isEarly ? undefined : finish);
      if (isEarly) finish();
    });
  }

  /** Gives up a transaction that was not committed. */
  #giveUp(run: Run, code: number, why: string): void {
    this.#end(run);
    run.reply(
      run.isHalfDone ? error(ErrorCode.timeout, `only a part was carried out: ${why}`) : error(code, why),
    );
  }

  #end({ transaction: { id }, steps }: Run, at?: number): void {
    this.#running.delete(id);
    for (const leader of steps.keys()) this.#host.send(leader, { type: 'end', id, at });
  }

  /** Asks all leaders to be ready for a commit, and calls back when they are, or with the reason why one is not. */
  #prepare({ transaction, steps }: Run, done: (refused?: string) => void): void {
    const asked = this.#has('prepare-one') ? new Map([...steps].slice(0, 1)) : steps;
    let missing = asked.size;
    for (const [leader, count] of asked) {
      this.#ask(leader, { type: 'prepare', transaction, steps: count, msg_id: undefined }, (answer) => {
        if (missing === 0) return;
        missing = 'refused' in answer ? 0 : missing - 1;
        if (missing === 0) done('refused' in answer ? answer.refused : undefined);
      });
    }
  }

  #has(bug: TransactionalBug): boolean {
    return this.#options.bugs.includes(bug);
  }

  #ask(leader: string, request: Body, done: (answer: Answer) => void): void {
    askLeader(this.#gather, leader, request, this.#options.requestTimeoutMs, (body) =>
      done((body?.['answer'] as Answer | undefined) ?? { refused: `${leader} does not answer` }),
    );
  }
}
