import { type OpenClient, Refused, type ServerContext, type Value } from 'splitbrain';
import { connect } from './connect.js';
import { LEVELS, OWN } from './levels.js';
import { change, createTable, read, readAll, replace, setReadRepair, settingTo } from './objects.js';
import type { CassandraOptions } from './options.js';

/** Maximum milliseconds for the first connection to a node. One that has just started is slow. */
const FIRST_OPEN_WITHIN_MS = 5_000;

/**
 * Returns whether a node reaches all others and has what they have. It reads all objects from all nodes, and so repairs those
 * that missed something. The first node creates the table.
 */
export async function isJoined({ id, nodes, options: given, ...at }: ServerContext): Promise<boolean> {
  const options = given as CassandraOptions;
  const isFirst = id === nodes[0]?.id;
  const connection = connect(at, FIRST_OPEN_WITHIN_MS);
  try {
    const driver = await connection.open();
    if (isFirst) {
      await createTable(driver, nodes.length, options);
      if (!options.readRepair) await setReadRepair(driver, true);
    }
    try {
      await readAll(driver, LEVELS.all);
    } finally {
      // A rolling restart asks while clients are at work, and other faults may keep a node from answering.
      if (isFirst && !options.readRepair) await setReadRepair(driver, false);
    }
    return true;
  } finally {
    await connection.close();
  }
}

/** Opens the client of a process. It speaks only to its own node, and repeats nothing. */
export const openClient: OpenClient = ({ host, port, options: given }) => {
  const connection = connect({ host, port });
  const options = given as CassandraOptions;
  const readNow = async (key: string): Promise<Value> => read(await connection.open(), options, key);
  const changeItems = async (operator: '+' | '-', key: string, item: Value): Promise<void> =>
    change(await connection.open(), options, key, {
      set: `items = items ${operator} ?`,
      type: 'set<text>',
      to: [JSON.stringify(item)],
    });
  return {
    read: readNow,
    write: async (key, value) => change(await connection.open(), options, key, settingTo(value)),
    async 'multi-read'(_, value) {
      const driver = await connection.open();
      const found = Object.keys(value as object).map(
        async (key) => [key, await read(driver, options, key)] as const,
      );
      return Object.fromEntries(await Promise.all(found));
    },
    async cas(key, value) {
      const isDone = await replace(await connection.open(), options, key, value as [Value, Value]);
      if (!isDone) throw new Refused('It had another value');
    },
    async increment(key, _, { signal }) {
      for (let isDone = false; !isDone;) {
        if (signal.aborted) throw new Refused('Others were faster');
        const count = await readNow(key);
        isDone = await replace(await connection.open(), options, key, [count, Number(count) + 1]);
      }
    },
    add: async (key, item) => changeItems('+', key, item),
    remove: async (key, item) => changeItems('-', key, item),
    inspect: async () => readAll(await connection.open(), OWN),
    close: () => connection.end(),
  };
};
