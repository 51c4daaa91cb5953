import { groupBy } from '../../src/base/collections.js';
import { showName } from '../../src/base/escape.js';
import { formatCount, pluralize } from '../../src/base/format.js';
import { parseTakenBack, type TakenBackWrite } from '../../src/cluster/replica/taken-back.js';
import type { Value } from '../../src/history/event.js';
import { formatJson } from '../../src/history/format-json.js';
import type { Operation } from '../../src/history/operation.js';
import { showKey, showValue } from '../../src/history/show-value.js';
import type { NodeLog } from '../run/record.js';
import { logLines } from './log-lines.js';

/** A write that a node took back according to its log. */
export interface TakenBack extends TakenBackWrite {
  readonly node: string;
  /** Time in nanoseconds; absent where the log does not say. */
  readonly time?: number;
}

/** Maximum number of writes named for each node. */
const MAX_NAMED = 10;

/** Returns the writes that nodes took back, in the order of their logs. */
export function takenBackIn(logs: readonly NodeLog[]): TakenBack[] {
  return logs.flatMap((log) =>
    logLines(log).flatMap(({ at: time, text }) => {
      const write = parseTakenBack(text);
      return write ? [{ ...write, node: log.node, ...(time !== undefined && { time }) }] : [];
    }),
  );
}

/**
 * Says which of these operations' writes were taken back, by which nodes and when; undefined where none was.
 * @param moment formats a time
 */
export function takenBackAmong(
  operations: readonly Operation[],
  takenBack: readonly TakenBack[],
  moment: (ns: number) => string,
): string | undefined {
  const found = takenBack.filter(({ key, value }) =>
    operations.some(
      (operation) =>
        operation.f === 'write' && operation.key === key && formatJson(operation.input) === formatJson(value),
    ),
  );
  if (found.length === 0) return undefined;
  const words = [...groupBy(found, (one) => `${showName(one.node)} took ${pairOf(one)} back`)]
    .slice(0, MAX_NAMED)
    .map(([who, [first, ...again]]) => {
      const { time } = first as TakenBack;
      const when = time === undefined ? '' : moment(time);
      const often =
        again.length > 0
          ? ` ${formatCount(again.length + 1)} times${when && `, first at ${when}`}`
          : when && ` at ${when}`;
      return `${who}${often}: ${placeOf(first as TakenBack)} of its log ${again.length > 0 ? 'then had' : 'now has'} something else`;
    });
  return `${words.join('; ')}.`;
}

/** Says how many writes each node took back, and names the first of them: a sentence for each node. */
export function takenBackByNode(takenBack: readonly TakenBack[]): string[] {
  const byNode = new Map<string, TakenBack[]>();
  for (const one of takenBack) byNode.set(one.node, [...(byNode.get(one.node) ?? []), one]);
  return [...byNode].map(([node, writes]) => {
    const named = writes.slice(0, MAX_NAMED).map((write) => `${pairOf(write)} (${placeOf(write)})`);
    const more = writes.length - named.length;
    return `${showName(node)} took back ${pluralize(writes.length, 'write')}: ${named.join(', ')}${more > 0 ? ` and ${formatCount(more)} more` : ''}.`;
  });
}

const pairOf = ({ key, value }: TakenBack): string => `${showKey(key)}=${showValue(value as Value, 32)}`;

const placeOf = ({ at, term }: TakenBack): string => `place ${at} of term ${term}`;
