import type { Guarantee } from '../../src/api/checker.js';
import { isolationCheckers, sessionCheckers } from '../../src/check/transaction/checkers.js';
import type { Value } from '../../src/history/event.js';
import type { History, Operation } from '../../src/history/operation.js';

type Step = Pick<Operation, 'f' | 'process' | 'key' | 'input' | 'output' | 'final'>;

const CLIENTS = 50;

const generators: { readonly [guarantee in Guarantee]?: (count: number) => (position: number) => Step } = {
  'counter-bounds': countersSteps,
  'counter-total': counterStepsWithFinalRead,
  'bank-totals': bankSteps,
  'mutual-exclusion': lockSteps,
  fencing: lockSteps,
  'set-full': setSteps,
  'set-recency': setSteps,
  'no-resurrection': setSteps,
  'set-total': setStepsWithFinalReads,
  'record-total': recordSteps,
  'log-prefix': logSteps,
  'total-queue': queueSteps,
  'unique-ids': idSteps,
  'own-row': rowSteps,
  'no-double-booking': bookingSteps,
  'informed-overwrites': pageSteps,
  'intention-preservation': textSteps,
  'eventual-visibility': setStepsWithFinalReads,
  echo: echoSteps,
  'offset-log': offsetSteps,
  ...Object.fromEntries(
    [...isolationCheckers, ...sessionCheckers].map(({ guarantee }) => [guarantee, transactionSteps]),
  ),
  'per-key-linearizability': transactionSteps,
  'transactional-convergence': transactionSteps,
};

/**
 * Returns a sequential history by 50 clients that satisfies a guarantee, or undefined if the guarantee applies to
 * registers.
 */
export function objectHistory(guarantee: Guarantee, operations: number): History | undefined {
  const step = generators[guarantee]?.(operations);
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

function countersSteps(): (position: number) => Step {
  let sum = 0;
  return (position) => {
    const process = position % CLIENTS;
    if (position % 2 === 1) return { f: 'read', process, input: null, output: sum };
    const amount = position % 6 === 0 ? -2 : 3;
    sum += amount;
    return { f: 'add', process, input: amount, output: amount };
  };
}

/** Increments and reads a counter. With an even number of operations, the last one is a final read. */
function counterStepsWithFinalRead(count: number): (position: number) => Step {
  const step = countersSteps();
  return (position) => ({ ...step(position), ...(position === count - 1 && { final: true }) });
}

function bankSteps(): (position: number) => Step {
  const accounts = Array.from({ length: 8 }, (_, number) => `a${number}`);
  const balances = accounts.map(() => 1_000_000_000);
  return (position) => {
    const process = position % CLIENTS;
    if (position % 2 === 0) {
      const output = Object.fromEntries(accounts.map((name, number) => [name, balances[number] as number]));
      return { f: 'read', process, input: null, output };
    }
    const [from, to, amount] = [position % 8, (position + 3) % 8, position % 5];
    balances[from] = (balances[from] as number) - amount;
    balances[to] = (balances[to] as number) + amount;
    const input: Value = { from: accounts[from] as string, to: accounts[to] as string, amount };
    return { f: 'transfer', process, input, output: input };
  };
}

function lockSteps(): (position: number) => Step {
  return (position) => {
    const turn = Math.floor(position / 4);
    const process = turn % CLIENTS;
    if (position % 4 === 0) return { f: 'acquire', process, input: null, output: turn + 1 };
    if (position % 4 === 3) return { f: 'release', process, input: null, output: null };
    return { f: 'fenced-write', process, input: turn + 1, output: turn + 1 };
  };
}

/** Adds and removes set elements. The set has at most ten, so reads do not grow with the history. */
function setSteps(): (position: number) => Step {
  const elements: number[] = [];
  return (position) => {
    const process = position % CLIENTS;
    if (position % 3 === 2) return { f: 'read', process, input: null, output: [...elements] };
    const isFull = elements.length === 10;
    const element = isFull ? (elements.shift() as number) : position;
    if (!isFull) elements.push(element);
    return { f: isFull ? 'remove' : 'add', process, input: element, output: element };
  };
}

/** Like `setSteps`, but ends with final reads at two nodes. */
function setStepsWithFinalReads(count: number): (position: number) => Step {
  const step = setSteps();
  let last: Step = { f: 'read', process: 0, input: null, output: [] };
  return (position) => {
    if (position >= count - 2) return { ...last, process: position % CLIENTS, final: true };
    const next = step(position);
    if (next.f === 'read') last = next;
    return next.f === 'read' || position < count - 5 ? next : last;
  };
}

/** Writes ten records in turn, and sometimes deletes one instead. The last ten operations read them all. */
function recordSteps(count: number): (position: number) => Step {
  const records = new Map<string, number>();
  return (position) => {
    const [process, key] = [position % CLIENTS, `k${position % 10}`];
    if (position >= count - 10) {
      return { f: 'read', process, key, input: null, output: records.get(key) ?? null, final: true };
    }
    if (position % 3 === 0 && records.delete(key))
      return { f: 'delete', process, key, input: null, output: null };
    records.set(key, position);
    return { f: 'write', process, key, input: position, output: position };
  };
}

function bookingSteps(): (position: number) => Step {
  return (position) => {
    const time = { from: position, to: position + 1 };
    return { f: 'book', process: position % CLIENTS, key: 'room', input: time, output: time };
  };
}

/** Alternately opens and saves a page, and ends with a final read. */
function pageSteps(count: number): (position: number) => Step {
  let saved: number | undefined;
  return (position) => {
    const process = Math.floor(position / 2) % CLIENTS;
    const versions = saved === undefined ? [] : [saved];
    if (position === count - 1) return { f: 'open', process, input: null, output: versions, final: true };
    if (position % 2 === 0) return { f: 'open', process, input: null, output: versions };
    saved = position;
    return { f: 'save', process, input: position, output: position };
  };
}

/** Types and erases words. A few remain for the final read. */
function textSteps(count: number): (position: number) => Step {
  const words: string[] = [];
  return (position) => {
    const process = position % CLIENTS;
    if (position === count - 1) {
      return { f: 'read', process, input: null, output: words.join(' '), final: true };
    }
    if (words.length === 10) return { f: 'erase', process, input: { at: 0 }, output: words.shift() ?? null };
    words.push(`w${position}`);
    const typed = { text: `w${position} `, at: 1 };
    return { f: 'type', process, input: typed, output: typed.text };
  };
}

function echoSteps(): (position: number) => Step {
  return (position) => ({ f: 'echo', process: position % CLIENTS, input: position, output: position });
}

/** Appends to a log and polls its latest entries. */
function offsetSteps(): (position: number) => Step {
  const entries: (readonly [offset: number, message: number])[] = [];
  return (position) => {
    const process = position % CLIENTS;
    if (position % 2 === 0) {
      entries.push([entries.length, position]);
      return { f: 'send', process, key: 'log', input: position, output: entries.length - 1 };
    }
    const from = Math.max(0, entries.length - 5);
    return { f: 'poll', process, input: ['log'], output: { log: { from, messages: entries.slice(from) } } };
  };
}

function queueSteps(): (position: number) => Step {
  const items: number[] = [];
  return (position) => {
    const process = position % CLIENTS;
    if (position % 5 > 1) return { f: 'dequeue', process, input: null, output: items.shift() ?? null };
    items.push(position);
    return { f: 'enqueue', process, input: position, output: position };
  };
}

function idSteps(): (position: number) => Step {
  return (position) => ({ f: 'generate', process: position % CLIENTS, input: null, output: position });
}

/**
 * Appends to logs of ten entries, one log after the other, so that the size of the reads does not grow with the history.
 */
function logSteps(): (position: number) => Step {
  let entries: number[] = [];
  return (position) => {
    const [process, key] = [position % CLIENTS, `log ${Math.floor(position / 20)}`];
    if (position % 20 === 0) entries = [];
    if (position % 2 === 1) return { f: 'read', process, key, input: null, output: [...entries] };
    entries.push(position);
    return { f: 'append', process, key, input: position, output: position };
  };
}

function transactionSteps(): (position: number) => Step {
  let elements: number[] = [];
  return (position) => {
    const key = `list ${Math.floor(position / 20)}`;
    if (position % 20 === 0) elements = [];
    const read = [...elements];
    elements.push(position);
    const steps = [
      ['r', key, read],
      ['append', key, position],
    ];
    return { f: 'txn', process: position % CLIENTS, input: steps, output: steps };
  };
}

function rowSteps(): (position: number) => Step {
  return (position) => {
    const turn = Math.floor(position / 2);
    const process = turn % CLIENTS;
    if (position % 2 === 0) return { f: 'insert', process, input: position, output: turn };
    return { f: 'look-up', process, input: null, output: { id: turn, row: position - 1 } };
  };
}
