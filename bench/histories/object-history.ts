import type { Guarantee } from '../../src/api/checker.js';
import { isolationCheckers, sessionCheckers } from '../../src/check/transaction/checkers.js';
import type { Value } from '../../src/history/event.js';
import type { History, Operation } from '../../src/history/operation.js';

type Step = Pick<Operation, 'f' | 'process' | 'key' | 'input' | 'output' | 'final'>;

const CLIENTS = 50;

const makers: { readonly [guarantee in Guarantee]?: (count: number) => (at: number) => Step } = {
  'counter-bounds': countersSteps,
  'counter-total': countedToTheEnd,
  'bank-totals': bankSteps,
  'mutual-exclusion': lockSteps,
  fencing: lockSteps,
  'set-full': setSteps,
  'set-recency': setSteps,
  'no-resurrection': setSteps,
  'set-total': seenInTheEnd,
  'record-total': recordSteps,
  'log-prefix': logSteps,
  'total-queue': queueSteps,
  'unique-ids': idSteps,
  'own-row': rowSteps,
  'no-double-booking': bookingSteps,
  'informed-overwrites': pageSteps,
  'intention-preservation': textSteps,
  'eventual-visibility': seenInTheEnd,
  echo: echoSteps,
  'offset-log': offsetSteps,
  ...Object.fromEntries(
    [...isolationCheckers, ...sessionCheckers].map(({ guarantee }) => [guarantee, transactionSteps]),
  ),
  'per-key-linearizability': transactionSteps,
  'transactional-convergence': transactionSteps,
};

/**
 * Returns a history of an object other than a register that keeps a guarantee, by 50 clients one after the other;
 * undefined where the guarantee is about registers.
 */
export function objectHistory(guarantee: Guarantee, operations: number): History | undefined {
  const step = makers[guarantee]?.(operations);
  if (!step) return undefined;
  return {
    operations: Array.from({ length: operations }, (_, index): Operation => ({
      ...step(index),
      index: 2 * index,
      completedIndex: 2 * index + 1,
      type: 'ok',
      invokedAt: 2000 * index,
      completedAt: 2000 * index + 1000,
      endedAt: 2000 * index + 1000,
    })),
    faults: [],
    endedAt: 2000 * operations,
    events: 2 * operations,
  };
}

function countersSteps(): (at: number) => Step {
  let sum = 0;
  return (at) => {
    const process = at % CLIENTS;
    if (at % 2 === 1) return { f: 'read', process, input: null, output: sum };
    const amount = at % 6 === 0 ? -2 : 3;
    sum += amount;
    return { f: 'add', process, input: amount, output: amount };
  };
}

/**
 * Increments and reads a counter. The last operation is a read of the final phase; an even number of operations ends with
 * a read.
 */
function countedToTheEnd(count: number): (at: number) => Step {
  const step = countersSteps();
  return (at) => ({ ...step(at), ...(at === count - 1 && { final: true }) });
}

function bankSteps(): (at: number) => Step {
  const accounts = Array.from({ length: 8 }, (_, number) => `a${number}`);
  const balances = accounts.map(() => 1_000_000_000);
  return (at) => {
    const process = at % CLIENTS;
    if (at % 2 === 0) {
      const output = Object.fromEntries(accounts.map((name, number) => [name, balances[number] as number]));
      return { f: 'read', process, input: null, output };
    }
    const [from, to, amount] = [at % 8, (at + 3) % 8, at % 5];
    balances[from] = (balances[from] as number) - amount;
    balances[to] = (balances[to] as number) + amount;
    const input: Value = { from: accounts[from] as string, to: accounts[to] as string, amount };
    return { f: 'transfer', process, input, output: input };
  };
}

function lockSteps(): (at: number) => Step {
  return (at) => {
    const turn = Math.floor(at / 4);
    const process = turn % CLIENTS;
    if (at % 4 === 0) return { f: 'acquire', process, input: null, output: turn + 1 };
    if (at % 4 === 3) return { f: 'release', process, input: null, output: null };
    return { f: 'fenced-write', process, input: turn + 1, output: turn + 1 };
  };
}

/**
 * Adds and removes elements of sets. There are ten at a time, so that the size of the reads does not grow with the
 * history.
 */
function setSteps(): (at: number) => Step {
  const elements: number[] = [];
  return (at) => {
    const process = at % CLIENTS;
    if (at % 3 === 2) return { f: 'read', process, input: null, output: [...elements] };
    const isFull = elements.length === 10;
    const element = isFull ? (elements.shift() as number) : at;
    if (!isFull) elements.push(element);
    return { f: isFull ? 'remove' : 'add', process, input: element, output: element };
  };
}

/** The same, and the last two operations are final reads at two nodes. */
function seenInTheEnd(count: number): (at: number) => Step {
  const step = setSteps();
  let last: Step = { f: 'read', process: 0, input: null, output: [] };
  return (at) => {
    if (at >= count - 2) return { ...last, process: at % CLIENTS, final: true };
    const next = step(at);
    if (next.f === 'read') last = next;
    return next.f === 'read' || at < count - 5 ? next : last;
  };
}

/** Writes ten records in turn, and sometimes deletes one instead. The last ten operations read them all. */
function recordSteps(count: number): (at: number) => Step {
  const held = new Map<string, number>();
  return (at) => {
    const [process, key] = [at % CLIENTS, `k${at % 10}`];
    if (at >= count - 10) {
      return { f: 'read', process, key, input: null, output: held.get(key) ?? null, final: true };
    }
    if (at % 3 === 0 && held.delete(key)) return { f: 'delete', process, key, input: null, output: null };
    held.set(key, at);
    return { f: 'write', process, key, input: at, output: at };
  };
}

function bookingSteps(): (at: number) => Step {
  return (at) => {
    const time = { from: at, to: at + 1 };
    return { f: 'book', process: at % CLIENTS, key: 'room', input: time, output: time };
  };
}

/** Opens pages and saves them, one after the other, and opens the last one at the end. */
function pageSteps(count: number): (at: number) => Step {
  let saved: number | undefined;
  return (at) => {
    const process = Math.floor(at / 2) % CLIENTS;
    const versions = saved === undefined ? [] : [saved];
    if (at === count - 1) return { f: 'open', process, input: null, output: versions, final: true };
    if (at % 2 === 0) return { f: 'open', process, input: null, output: versions };
    saved = at;
    return { f: 'save', process, input: at, output: at };
  };
}

/** Types words and erases them again. A few are left, and read at the end. */
function textSteps(count: number): (at: number) => Step {
  const words: string[] = [];
  return (at) => {
    const process = at % CLIENTS;
    if (at === count - 1) {
      return { f: 'read', process, input: null, output: words.join(' '), final: true };
    }
    if (words.length === 10) return { f: 'erase', process, input: { at: 0 }, output: words.shift() ?? null };
    words.push(`w${at}`);
    const typed = { text: `w${at} `, at: 1 };
    return { f: 'type', process, input: typed, output: typed.text };
  };
}

function echoSteps(): (at: number) => Step {
  return (at) => ({ f: 'echo', process: at % CLIENTS, input: at, output: at });
}

/** A log that grows, of which the last entries are polled. */
function offsetSteps(): (at: number) => Step {
  const entries: (readonly [offset: number, message: number])[] = [];
  return (at) => {
    const process = at % CLIENTS;
    if (at % 2 === 0) {
      entries.push([entries.length, at]);
      return { f: 'send', process, key: 'log', input: at, output: entries.length - 1 };
    }
    const from = Math.max(0, entries.length - 5);
    return { f: 'poll', process, input: ['log'], output: { log: { from, messages: entries.slice(from) } } };
  };
}

function queueSteps(): (at: number) => Step {
  const items: number[] = [];
  return (at) => {
    const process = at % CLIENTS;
    if (at % 5 > 1) return { f: 'dequeue', process, input: null, output: items.shift() ?? null };
    items.push(at);
    return { f: 'enqueue', process, input: at, output: at };
  };
}

function idSteps(): (at: number) => Step {
  return (at) => ({ f: 'generate', process: at % CLIENTS, input: null, output: at });
}

/**
 * Appends to logs of ten entries, one log after the other, so that the size of the reads does not grow with the history.
 */
function logSteps(): (at: number) => Step {
  let entries: number[] = [];
  return (at) => {
    const [process, key] = [at % CLIENTS, `log ${Math.floor(at / 20)}`];
    if (at % 20 === 0) entries = [];
    if (at % 2 === 1) return { f: 'read', process, key, input: null, output: [...entries] };
    entries.push(at);
    return { f: 'append', process, key, input: at, output: at };
  };
}

function transactionSteps(): (at: number) => Step {
  let elements: number[] = [];
  return (at) => {
    const key = `list ${Math.floor(at / 20)}`;
    if (at % 20 === 0) elements = [];
    const read = [...elements];
    elements.push(at);
    const steps = [
      ['r', key, read],
      ['append', key, at],
    ];
    return { f: 'txn', process: at % CLIENTS, input: steps, output: steps };
  };
}

function rowSteps(): (at: number) => Step {
  return (at) => {
    const turn = Math.floor(at / 2);
    const process = turn % CLIENTS;
    if (at % 2 === 0) return { f: 'insert', process, input: at, output: turn };
    return { f: 'look-up', process, input: null, output: { id: turn, row: at - 1 } };
  };
}
