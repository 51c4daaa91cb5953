import type { Connection as Driver } from 'mysql2/promise';
import type { ClientFunctions, OperationFunction, Value } from 'splitbrain';
import type { Connection } from '../connection.js';

/** Returns an operation's statement, followed by its parameters. */
type Statement = (key: string, value: Value) => readonly [sql: string, ...parameters: string[]];

const setTo =
  (expression: string): Statement =>
  (key) => [`REPLACE INTO objects VALUES (?, JSON_QUOTE(CONCAT(${expression})))`, key];

const insert =
  (isAudited: boolean): Statement =>
  (key, value) => [
    `INSERT INTO entries (name, value, audited) VALUES (?, ?, ${isAudited})`,
    key,
    JSON.stringify(value),
  ];

/** The operations of the workload `statements`: writes whose effect the server computes, and a replica may compute otherwise. */
export const computedWrites: Readonly<Record<string, Statement>> = {
  add: (key, value) => [
    'INSERT INTO objects VALUES (?, ?) ON DUPLICATE KEY UPDATE value = value + VALUES(value)',
    `${key}/sum`,
    JSON.stringify(value),
  ],
  'write-now': setTo('NOW(6)'),
  'write-sysdate': setTo('SYSDATE(6)'),
  'write-random': setTo('RAND()'),
  'write-uuid': setTo('UUID()'),
  insert: insert(false),
  'audited-insert': insert(true),
  'update-one'(key, value) {
    const { from, to } = value as { readonly from: Value; readonly to: Value };
    return [
      'UPDATE entries SET value = ? WHERE name = ? AND value = ? LIMIT 1',
      JSON.stringify(to),
      key,
      JSON.stringify(from),
    ];
  },
};

/** Adds these operations to a client. Each commits by itself, so after an error nobody knows its outcome. */
export function withComputedWrites(client: ClientFunctions, primary: Connection<Driver>): ClientFunctions {
  const executing =
    (statement: Statement): OperationFunction =>
    async (key, value) => {
      const [sql, ...parameters] = statement(key, value);
      await (await primary.open()).query(sql, parameters);
    };
  return {
    ...client,
    ...Object.fromEntries(Object.entries(computedWrites).map(([name, one]) => [name, executing(one)])),
    close: (...given) => Promise.all([client['close']?.(...given), primary.close()]),
  };
}
