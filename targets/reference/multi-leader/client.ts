import {
  type Body,
  type Client,
  completionOf,
  type PlannedOperation,
  type ClientSession,
  type Value,
} from 'splitbrain';
import { bucketOf, rotate } from '../parts/cluster.js';
import { failure, sendWithFailover, successBody } from '../parts/requests.js';
import type { MultiLeaderOptions } from './options.js';
import { readOperations } from './replica.js';
import { leaderOf } from './topology.js';

/** Creates a client of the multi-leader store. It remembers the pages it has opened and the ids of its rows. */
export function connect({ options, nodes }: ClientSession): Client {
  const { writes, reads, followers } = options as MultiLeaderOptions;
  const leaders = nodes.filter((node) => leaderOf(node, nodes, followers) === node);
  const opened = new Map<string, { readonly seen: unknown; readonly base: Value }>();
  const rowIds = new Map<string, Value>();

  const requestOf = ({ f, key, value }: PlannedOperation): Body => {
    // Most requests are reads and writes, and the general form is several times slower.
    if (f === 'read') return { type: f, key };
    if (f === 'write') return { type: f, key, value };
    return {
      type: f,
      ...(key !== undefined && { key }),
      ...(value !== null && { value }),
      ...(f === 'save' && (opened.get(key as string) ?? { seen: [] })),
      ...(f === 'look-up' && { id: rowIds.get(key as string) }),
    };
  };

  /** Returns the nodes to try, in order. */
  const routeOf = ({ f, key = '', node }: PlannedOperation): readonly string[] => {
    const isRead = readOperations.includes(f);
    const usesHome = isRead ? reads === 'home' && f !== 'inspect' : writes.startsWith('home');
    if (!usesHome) return [isRead ? node : leaderOf(node, nodes, followers)];
    const homeFirst = rotate(leaders, bucketOf(key, leaders.length));
    return writes === 'home-with-failover' ? homeFirst : homeFirst.slice(0, 1);
  };

  const remember = ({ f, key = '', value: input }: PlannedOperation, { seen, value }: Body): void => {
    if (f === 'open') opened.set(key, { seen, base: (value as readonly Value[])[0] ?? null });
    if (f === 'save') opened.set(key, { seen, base: input });
    if (f === 'insert') rowIds.set(key, value as Value);
  };

  return {
    invoke(operation, send, done) {
      if (operation.f === 'look-up' && !rowIds.has(operation.key ?? '')) {
        done(failure('no-id', 'the client has not inserted a row yet'));
        return;
      }
      sendWithFailover(routeOf(operation), requestOf(operation), send, (result) => {
        const body = successBody(result);
        if (body) remember(operation, body);
        done(completionOf(operation, result));
      });
    },
  };
}
