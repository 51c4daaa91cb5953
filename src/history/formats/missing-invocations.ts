import type { Value } from '../event.js';
import type { ForeignEvent } from './foreign-event.js';
import { isNemesis } from './nemesis/action.js';
import { isAboutTransaction } from './transaction.js';

/**
 * Adds the invocations of transactions that have none: Elle judges them by their completions alone, and its histories may
 * have nothing else. Nobody knows when such a transaction began, so it does as early as its process can have begun it: no
 * order between transactions is invented.
 */
export function withInvocations(events: readonly ForeignEvent[]): readonly ForeignEvent[] {
  const busy = new Set<Value | undefined>();
  /** Position of the last completion of each process. */
  const ended = new Map<Value | undefined, number>();
  /** Added invocations by the position of the event that they follow; -1 at the start. */
  const added = new Map<number, ForeignEvent[]>();
  for (const [index, event] of events.entries()) {
    const { process, type } = event;
    if (isNemesis(process)) continue;
    if (type === 'invoke') {
      busy.add(process);
      continue;
    }
    if (!busy.delete(process) && isAboutTransaction(event)) {
      const after = ended.get(process) ?? -1;
      const invocation: ForeignEvent = { ...event, type: 'invoke', time: undefined, error: undefined };
      const others = added.get(after);
      if (others) others.push(invocation);
      else added.set(after, [invocation]);
    }
    ended.set(process, index);
  }
  if (added.size === 0) return events;
  return [
    ...(added.get(-1) ?? []),
    ...events.flatMap((event, index) => [event, ...(added.get(index) ?? [])]),
  ];
}
