// An Etherpad server whose clients edit concurrently, using operational transformation. The findings are in
// docs/databases/etherpad.md.

import {
  type Claim,
  defineTarget,
  exemptFromCorruption,
  exemptFromPowerLoss,
  type OpenClient,
  type OperationFunction,
  Refused,
  server,
  type ServerContext,
  whereCheckable,
  z,
} from 'splitbrain';
import { claim, dockerImage } from '../database.js';
import { callAdapter, pathOf } from '../http.js';

const options = z.strictObject({
  database: z
    .enum(['sqlite', 'dirty'])
    .default('sqlite')
    .describe("storage backend: SQLite, or DirtyDB (Etherpad's default), a file that is never fsynced"),
  journalMode: z
    .enum(['wal', 'delete'])
    .default('wal')
    .describe("SQLite's journal_mode: a write-ahead log, or a rollback journal (Etherpad's default)"),
  onDisconnect: z
    .enum(['reload', 'reconnect'])
    .default('reload')
    .describe(
      'what happens when a page loses its connection: the user reloads it, or it reconnects automatically',
    ),
});

/** Follows the "Etherpad and EasySync Technical Manual". */
function claims({ database, onDisconnect }: z.output<typeof options>, nodeCount: number): readonly Claim[] {
  const claimed: Claim[] = [];
  // A reconnected page may not submit its pending edits until the next keystroke (Etherpad issue 5108).
  if (nodeCount > 1 && onDisconnect === 'reload')
    claimed.push(claim('convergence', 'concurrent changesets produce the same text in either order'));
  // According to Etherpad's settings file, DirtyDB is for testing and development only.
  if (database === 'sqlite')
    claimed.push(
      claim(
        'intention-preservation',
        'merging preserves the intent of every change, and the server saves each one',
      ),
    );
  return claimed;
}

/** See `synchronous=EXTRA` in "Pragma statements supported by SQLite". */
const lostJournalDeletion = {
  ...exemptFromPowerLoss('SQLite commits by deleting its journal, and does not fsync the directory'),
  guarantees: 'all',
} as const;

const JOIN_TIMEOUT_MS = 5_000;

/** Returns true if all pages in a node's browser are connected to the server. */
export const isConnected = (node: ServerContext): Promise<boolean> =>
  callAdapter(node, { method: 'POST', path: '/', body: {}, signal: AbortSignal.timeout(JOIN_TIMEOUT_MS) });

/** Opens a client that acts as the user of its node's browser. */
export const openClient: OpenClient = (node) => {
  const edit: OperationFunction = async (key, body, { signal }) => {
    type EditResult = { readonly done: string } | { readonly refused: string };
    const result = await callAdapter<EditResult>(node, { method: 'POST', path: pathOf(key), body, signal });
    if ('refused' in result) throw new Refused(result.refused);
    return result.done;
  };
  return {
    read: (key, _, { signal }) => callAdapter(node, { method: 'GET', path: pathOf(key), signal }),
    type: edit,
    erase: edit,
    inspect: (_, __, { signal }) => callAdapter(node, { method: 'GET', path: '/', signal }),
  };
};

/** Etherpad from npm. The first node runs the server, and every node runs an emulated browser. */
export const etherpad = defineTarget({
  name: 'etherpad',
  summary: 'Etherpad 1.8: collaborative editing by operational transformation, with a central server',
  options,
  claims: whereCheckable(claims),
  exemptions: ({ journalMode }) => [
    exemptFromCorruption('the server has the only copy of each pad'),
    ...(journalMode === 'delete' ? [lostJournalDeletion] : []),
  ],
  // Kills would mostly measure the server's startup time.
  defaults: {
    workload: 'text',
    nodes: 3,
    operationTimeoutMs: 5_000,
    faults: ['partition', 'pause', 'slow-link'],
  },
  convergenceBound: () => ({ withinMs: 5_000, because: 'pages check for unsent edits every 3 s' }),
  nodes: server({
    ...dockerImage('etherpad'),
    ports: ['browser', 'server'],
    command: ({ dir, host, port, ports, nodes: [first], keys, options: { onDisconnect } }) => [
      ...['node', 'node.mjs', dir, host, port, ports['server'] as number],
      ...[`${first?.host}:${first?.ports['server']}`, onDisconnect as string, ...keys],
    ],
    env: ({ id, nodes: [first], options: { database, journalMode } }): Record<string, string> =>
      id === first?.id ? { DATABASE: database as string, JOURNAL_MODE: journalMode as string } : {},
    joined: isConnected,
  }),
  client: openClient,
});
