import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/format-json.js';
import type { History, Operation } from '../../history/operation.js';

const taking: ReadonlySet<string> = new Set(['acquire', 'lock', 'release', 'unlock']);

/**
 * Returns the history with the arguments of acquires and releases as names of the locks, if they can be nothing else:
 * several processes give the same, and there are others. An argument that only one process gives may be its own name.
 */
export function withNamedLocks(history: History): History {
  const processes = processesByName(history);
  const isShared = [...processes.values()].some(({ size }) => size > 1);
  return processes.size > 1 && isShared ? named(history) : history;
}

/** Returns the history with such arguments as names of the locks, if each is given by one process alone. */
export function withOwnLocks(history: History): History | undefined {
  return processesByName(history).size > 1 ? named(history) : undefined;
}

/** Returns the processes that give each argument; none if locks have keys, or an operation has no argument. */
function processesByName({ operations }: History): ReadonlyMap<string, ReadonlySet<number>> {
  const processes = new Map<string, Set<number>>();
  for (const { f, key, input, process } of operations) {
    if (!taking.has(f)) continue;
    if (key !== undefined || input === null) return new Map();
    const name = nameOf(input);
    const known = processes.get(name);
    if (known) known.add(process);
    else processes.set(name, new Set([process]));
  }
  return processes;
}

const named = (history: History): History => ({
  ...history,
  operations: history.operations.map((operation) =>
    taking.has(operation.f) ? ofLock(operation) : operation,
  ),
});

function ofLock(operation: Operation): Operation {
  const name = nameOf(operation.input);
  // An answer that repeats the name is no token.
  const output = nameOf(operation.output) === name ? null : operation.output;
  return { ...operation, key: name, input: null, output };
}

const nameOf = (value: Value): string => (typeof value === 'string' ? value : formatJson(value));
