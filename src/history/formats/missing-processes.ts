import type { Value } from '../event.js';
import { formatJson } from '../format-json.js';
import type { ForeignEvent } from './foreign-event.js';
import { isAboutTransaction } from './transaction.js';

/** An operation that is under way, of a process that the source does not name. */
interface Open {
  readonly process: number;
  readonly f: Value | undefined;
  readonly value: string;
}

/**
 * Assigns processes to the events of a source that names none: operations that are under way at the same time get
 * different ones. An operation ends with the next completion of its kind, preferably one with the same value. A
 * transaction without an invocation gets a process of its own. A source that names any process is left unchanged.
 */
export function withProcesses(events: readonly ForeignEvent[]): readonly ForeignEvent[] {
  if (events.some(({ process }) => process !== undefined && process !== null)) return events;
  const open: Open[] = [];
  const freeProcess = (): number => {
    let process = 0;
    while (open.some((one) => one.process === process)) process++;
    return process;
  };
  return events.map((event, index) => {
    const { type, f, value } = event;
    const text = formatJson(value ?? null);
    if (type === 'invoke') {
      const process = freeProcess();
      open.push({ process, f, value: text });
      return { ...event, process };
    }
    const alike = open.filter((one) => f === undefined || f === null || one.f === f);
    const ended = alike.find((one) => one.value === text) ?? alike[0];
    if (!ended) {
      return { ...event, process: isAboutTransaction(event) ? `unnamed ${index}` : freeProcess() };
    }
    open.splice(open.indexOf(ended), 1);
    return { ...event, process: ended.process };
  });
}
