import type { Value } from '../event.js';
import { HistoryError } from '../pair.js';
import { type ForeignEvent, show } from './foreign-event.js';
import { isNemesis } from './nemesis/action.js';
import { eventsOfNemesisRows } from './nemesis/rows.js';
import type { OperationRow } from './operation-row.js';

interface RankedEvent {
  readonly event: ForeignEvent;
  readonly time: number;
  /** Order among events of the same time. */
  readonly rank: number;
}

/**
 * Converts operations with times to events. Operations whose times touch count as concurrent, so among events of the
 * same time the invocations come first; but one process ends an operation before it begins the next. If several
 * processes do so at the same time, both rules cannot hold: their next operations then get new processes, because no
 * order between operations may be invented. Without processes, each operation gets one that is free.
 * @throws HistoryError when operations of one process overlap
 */
export function eventsOfRows(rows: readonly OperationRow[]): ForeignEvent[] {
  const ordered = rows
    .filter(({ process }) => !isNemesis(process))
    .sort((a, b) => a.start - b.start || a.end - b.end);
  const chains = chainsOf(ordered);
  const touching = touchingProcesses(chains);
  const events: RankedEvent[] = eventsOfNemesisRows(rows.filter(({ process }) => isNemesis(process))).map(
    (event) => ({ event, time: event.time ?? 0, rank: 0 }),
  );
  for (const [process, chain] of chains) {
    const follows = (row: OperationRow | undefined, next: OperationRow | undefined): boolean =>
      row !== undefined && next?.start === row.end && touching.get(row.end) === process;
    let rank = 0;
    for (const [index, row] of chain.entries()) {
      const { line, start, end, type, f, key, input, output, error, node, user } = row;
      const before = chain[index - 1];
      const isTornOff = before?.end === start && !follows(before, row);
      const same = {
        line,
        process: isTornOff ? `${show(process)} of line ${line}` : process,
        f,
        key,
        node,
        user,
      };
      rank = follows(before, row) ? rank + 1 : 0;
      events.push({ event: { ...same, type: 'invoke', value: input, time: start }, time: start, rank });
      const isLast = !follows(row, chain[index + 1]);
      rank = isLast ? Infinity : start === end ? rank + 1 : 1;
      events.push({ event: { ...same, type, value: output, error, time: end }, time: end, rank });
    }
  }
  return events
    .sort((a, b) => a.time - b.time || (a.rank === b.rank ? 0 : a.rank - b.rank))
    .map(({ event }) => event);
}

/** Returns the operations of each process, in order of time. */
function chainsOf(rows: readonly OperationRow[]): Map<Value, OperationRow[]> {
  const chains = new Map<Value, OperationRow[]>();
  const free: { readonly process: string; at: number }[] = [];
  let unnamed = 0;
  const processOf = ({ process, start, end, type }: OperationRow): Value => {
    if (process !== undefined && process !== null) return process;
    const found = type === 'info' ? undefined : free.find(({ at }) => at < start);
    if (found) {
      found.at = end;
      return found.process;
    }
    const name = `unnamed ${++unnamed}`;
    if (type !== 'info') free.push({ process: name, at: end });
    return name;
  };
  for (const row of rows) {
    const process = processOf(row);
    const chain = chains.get(process);
    const before = chain?.at(-1);
    if (before && before.end > row.start) {
      throw new HistoryError(
        row.line,
        `process ${show(process)} begins this operation at ${row.start} ns, before its operation of line ${before.line} ends at ${before.end} ns; a process does one thing at a time. Map "process" to another column, or to none, if this is no process in that sense.`,
      );
    }
    if (chain) chain.push(row);
    else chains.set(process, [row]);
  }
  return chains;
}

/** Returns, for each time at which exactly one process ends an operation and begins the next, that process. */
function touchingProcesses(
  chains: ReadonlyMap<Value, readonly OperationRow[]>,
): Map<number, Value | undefined> {
  const touching = new Map<number, Value | undefined>();
  for (const [process, chain] of chains) {
    for (const [index, { start }] of chain.entries()) {
      if (chain[index - 1]?.end !== start) continue;
      touching.set(start, touching.has(start) && touching.get(start) !== process ? undefined : process);
    }
  }
  return touching;
}
