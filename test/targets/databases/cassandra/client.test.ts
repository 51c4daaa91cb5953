import driver from 'cassandra-driver';
import { expect, test } from 'vitest';
import { isDefinite, LEVELS, openClient } from '../../../../targets/databases/cassandra/client.js';

const { errors, types } = driver;

/** Returns an error response, as the driver represents it. */
const responseError = (code: number, consistency: number = LEVELS.quorum): Error =>
  Object.assign(new errors.ResponseError(code, ''), { consistencies: consistency });

/** Returns the error of a connection that was lost. */
const lost = (): Error => Object.assign(new Error('Socket was closed'), { isSocketError: true });

const { unavailableException, writeTimeout, writeFailure, overloaded, serverError, invalid } =
  types.responseErrorCodes;

test.each<[string, Error, boolean]>([
  ['too few replicas are alive', responseError(unavailableException), false],
  ['too few replicas are alive for a transaction', responseError(unavailableException, LEVELS.serial), true],
  [
    'too few replicas are alive in the local datacenter',
    responseError(unavailableException, LEVELS['local-serial']),
    true,
  ],
  ['the statement is invalid', responseError(invalid), false],
  ['there is no connection', new errors.NoHostAvailableError({}), false],
])('a write definitely failed: %s', (_, error, isTransaction) => {
  expect(isDefinite(error, isTransaction)).toBe(true);
});

test.each<[string, Error, boolean]>([
  ['the write timed out', responseError(writeTimeout), false],
  ['a replica failed', responseError(writeFailure), false],
  ['the node is overloaded', responseError(overloaded), false],
  ['the node failed', responseError(serverError), false],
  ['the connection was lost', lost(), false],
  ['the driver timed out', new errors.OperationTimedOutError(''), false],
  ['replicas became unavailable during the commit phase', responseError(unavailableException), true],
])('a write is indeterminate: %s', (_, error, isTransaction) => {
  expect(isDefinite(error, isTransaction)).toBe(false);
});

test('an operation definitely fails if the connection is refused', async () => {
  const endpoint = { host: '127.0.0.1', port: 9, ports: {}, address: '127.0.0.1:9' };
  const options = {
    reads: 'quorum',
    writes: 'quorum',
    timestamps: 'clients',
    commitlogSync: 'batch',
    hints: true,
  };
  const client = await openClient({
    ...endpoint,
    url: '',
    node: 'n1',
    nodes: [{ ...endpoint, id: 'n1' }],
    process: 0,
    options,
  });
  const call = { signal: new AbortController().signal };
  await expect(client['write']?.('x', 1, call)).rejects.toMatchObject({ name: 'Refused' });
  await client['close']?.('', null, call);
});
