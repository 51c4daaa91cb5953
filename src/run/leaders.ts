// Replicas report their leadership as the metric `leads`, so their leader changes are in the logs, not in the history.

import { parseLogRecord } from '../api/node-log.js';
import { groupBy } from '../base/collections.js';
import type { LeaderSample } from '../history/operation.js';
import type { NodeLog } from './record.js';

/** Returns the successive leaders of each shard, such as `p2.leads`. Empty if no replica ever led. */
export function leadersIn(logs: readonly NodeLog[]): LeaderSample[][] {
  const elections = logs.flatMap(({ node: leader, text: log }) =>
    [...log.matchAll(/^([\d.]+) (.*leads":\d.*)$/gm)].flatMap(([, ms, text = '']) => {
      const record = parseLogRecord(text);
      if (record?.type !== 'metrics') return [];
      return Object.entries(record.data)
        .filter(([name, term]) => name.split('.').at(-1) === 'leads' && term !== null)
        .map(([shard]) => ({ shard, leader, time: Math.round(Number(ms) * 1e6) }));
    }),
  );
  elections.sort((a, b) => a.time - b.time);
  return [...groupBy(elections, ({ shard }) => shard).values()];
}
