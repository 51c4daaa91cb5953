import { expect, test } from 'vitest';
import { openClient } from '../../../../targets/databases/galera/target.js';
import { scriptedServer } from '../mariadb/scripted-server.js';

test('a client sends all transactions to its own node', async () => {
  const [first, second] = [
    await scriptedServer('nothing', 'hang-up'),
    await scriptedServer('nothing', 'hang-up'),
  ];
  const endpointOf = ({ port }: { readonly port: number }) => ({
    host: '127.0.0.1',
    port,
    ports: {},
    address: '',
  });
  const nodes = [
    { id: 'n1', ...endpointOf(first) },
    { id: 'n2', ...endpointOf(second) },
  ];
  const client = await openClient({
    ...endpointOf(second),
    url: '',
    node: 'n2',
    nodes,
    process: 0,
    options: {},
  });
  const call = { signal: new AbortController().signal };
  await client['txn']?.('', [['append', 'x', 1]], call);
  await client['close']?.('', null, call);
  expect(first.statements).toEqual([]);
  expect(second.statements.map((statement) => statement.split(' ')[0])).toEqual([
    'INSERT',
    'BEGIN',
    'INSERT',
    'COMMIT',
  ]);
  first.server.close();
  second.server.close();
});
