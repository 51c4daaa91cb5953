// Completes imported events that lack processes or invocations, and assigns process numbers.

import { HistoryError, isNil, NEMESIS, type Value } from '../event.js';
import { excerpt, formatJson } from '../json.js';
import { isNemesis } from '../nemesis.js';
import { type ForeignEvent, isTransactionEvent } from './foreign-event.js';

/**
 * Assigns processes if a file identifies none, such that concurrent operations get different processes. A completion
 * is matched with a pending operation of the same kind, preferably one with the same value. A transaction without an
 * invocation gets a new process.
 */
export function withProcesses(events: readonly ForeignEvent[]): readonly ForeignEvent[] {
  if (events.some(({ process }) => !isNil(process))) return events;
  const pending: { readonly process: number; readonly f: Value | undefined; readonly value: string }[] = [];
  const freeProcess = (): number => {
    let process = 0;
    while (pending.some((operation) => operation.process === process)) process++;
    return process;
  };
  return events.map((event, index) => {
    const { type, f, value } = event;
    const text = formatJson(value ?? null);
    if (type === 'invoke') {
      const process = freeProcess();
      pending.push({ process, f, value: text });
      return { ...event, process };
    }
    const candidates = pending.filter((operation) => isNil(f) || operation.f === f);
    const match = candidates.find((operation) => operation.value === text) ?? candidates[0];
    if (!match) return { ...event, process: isTransactionEvent(event) ? `unnamed ${index}` : freeProcess() };
    pending.splice(pending.indexOf(match), 1);
    return { ...event, process: match.process };
  });
}

/**
 * Adds missing invocations of transactions, since Elle's histories may contain only completions. The start of such a
 * transaction is unknown, so it is placed as early as its process allows, which implies no real-time order between
 * transactions.
 */
export function withInvocations(events: readonly ForeignEvent[]): readonly ForeignEvent[] {
  const busy = new Set<Value | undefined>();
  /** Position of the last completion of each process. */
  const lastCompletion = new Map<Value | undefined, number>();
  /** New invocations, by the position of the event that they follow, or -1 for the start. */
  const added = new Map<number, ForeignEvent[]>();
  for (const [index, event] of events.entries()) {
    const { process, type } = event;
    if (isNemesis(process)) continue;
    if (type === 'invoke') {
      busy.add(process);
      continue;
    }
    if (!busy.delete(process) && isTransactionEvent(event)) {
      const after = lastCompletion.get(process) ?? -1;
      const invocation: ForeignEvent = { ...event, type: 'invoke', time: undefined, error: undefined };
      const others = added.get(after);
      if (others) others.push(invocation);
      else added.set(after, [invocation]);
    }
    lastCompletion.set(process, index);
  }
  if (added.size === 0) return events;
  return [
    ...(added.get(-1) ?? []),
    ...events.flatMap((event, index) => [event, ...(added.get(index) ?? [])]),
  ];
}

/**
 * Assigns numbers to the processes of a file. Numbers are kept, and names get unused numbers. After an operation with
 * an unknown outcome, which may still be in flight, a process gets a new number.
 */
export class ProcessNumbers {
  readonly #numbers = new Map<Value, number>();
  #next = 0;

  constructor(events: readonly ForeignEvent[]) {
    for (const { process } of events) {
      const number = explicitNumber(process);
      if (number !== undefined && number >= this.#next) this.#next = number + 1;
    }
  }

  /**
   * Returns the current number of an event's process.
   * @throws HistoryError if the process is neither a number nor a name
   */
  numberOf({ process, line }: ForeignEvent): number {
    const explicit = explicitNumber(process);
    if (explicit === undefined && typeof process !== 'string' && typeof process !== 'bigint') {
      throw new HistoryError(
        line,
        `"process" must be a nonnegative integer, a name or "${NEMESIS}", but is ${excerpt(process)}.`,
      );
    }
    const name = explicit ?? process ?? 0;
    let number = this.#numbers.get(name);
    if (number === undefined) {
      number = explicit ?? this.#next++;
      this.#numbers.set(name, number);
    }
    return number;
  }

  /** Gives the process a new number for its next operation. */
  retire({ process }: ForeignEvent): void {
    this.#numbers.set(explicitNumber(process) ?? process ?? 0, this.#next++);
  }
}

function explicitNumber(process: Value | undefined): number | undefined {
  if (isNil(process)) return 0;
  const number = typeof process === 'string' && /^\d+$/.test(process) ? Number(process) : process;
  return typeof number === 'number' && Number.isSafeInteger(number) && number >= 0 ? number : undefined;
}
