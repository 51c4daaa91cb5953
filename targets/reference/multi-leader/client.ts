import {
  type Client,
  type ClientSession,
  type Completion,
  completionOf,
  type PlannedOperation,
  type RequestResult,
  type Value,
} from 'splitbrain';
import { type Body, isError } from 'splitbrain/replica';
import { askFirst } from '../parts/ask-first.js';
import { homesOf } from './home.js';
import type { MultiLeaderOptions } from './options.js';
import { leaderOf } from './topology.js';

/** Operations that change nothing. */
const reading: ReadonlySet<string> = new Set(['read', 'multi-read', 'open', 'look-up', 'inspect']);

/** Makes a client of the multi-leader store. It remembers what it has opened, and the ids of its rows. */
export function connect({ options, nodes }: ClientSession): Client {
  const { writes, reads, followers } = options as MultiLeaderOptions;
  const leaders = nodes.filter((node) => leaderOf(node, nodes, followers) === node);
  const opened = new Map<string, { readonly seen: readonly string[]; readonly base: Value }>();
  const ids = new Map<string, Value>();

  const requestOf = ({ f, key, value }: PlannedOperation): Body => {
    // Most requests are these two, and the general form takes several times as long.
    if (f === 'read') return { type: f, key };
    if (f === 'write') return { type: f, key, value };
    return {
      type: f,
      ...(key !== undefined && { key }),
      ...(value !== null && { value }),
      ...(f === 'save' && (opened.get(key as string) ?? { seen: [] })),
      ...(f === 'look-up' && { id: ids.get(key as string) }),
    };
  };

  const remember = ({ f, key = '', value: saved }: PlannedOperation, answer: RequestResult): void => {
    if (answer.kind !== 'reply' || isError(answer.body)) return;
    const { seen, value } = answer.body;
    if (f === 'open' || f === 'save') {
      const base = f === 'save' ? saved : ((value as readonly Value[])[0] ?? null);
      opened.set(key, { seen: seen as readonly string[], base });
    }
    if (f === 'insert') ids.set(key, value as Value);
  };

  return {
    invoke(operation, ask, done: (completion: Completion) => void) {
      const { f, key = '', node } = operation;
      if (f === 'look-up' && !ids.has(key)) {
        done({ type: 'fail', value: null, error: { kind: 'no-id', text: 'it was given no id yet' } });
        return;
      }
      const isRead = reading.has(f);
      const isAtHome = isRead
        ? reads === 'home' && f !== 'inspect'
        : writes === 'home' || writes === 'home-with-failover';
      const near = isRead ? node : leaderOf(node, nodes, followers);
      const homes = isAtHome ? homesOf(key, leaders) : [near];
      askFirst(
        writes === 'home-with-failover' ? homes : homes.slice(0, 1),
        requestOf(operation),
        ask,
        (answer) => {
          remember(operation, answer);
          done(completionOf(operation, answer));
        },
      );
    },
  };
}
