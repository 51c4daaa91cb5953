import { expect, test } from 'vitest';
import { Refused } from '../../../src/api/client-functions.js';
import { Connection, retrying } from '../../../targets/databases/connection.js';

/** Returns a connection whose drivers are numbers, with a log of opens and closes. */
function counted() {
  const lost: (() => void)[] = [];
  const closed: number[] = [];
  const connection = new Connection<number>({
    open: (isLost) => Promise.resolve(lost.push(isLost)),
    close: (driver) => closed.push(driver),
  });
  return { connection, lost, closed };
}

test('a connection is opened once, and again after it was lost', async () => {
  const { connection, lost, closed } = counted();
  expect([await connection.open(), await connection.open()]).toEqual([1, 1]);
  lost[0]?.();
  expect([await connection.open(), await connection.open()]).toEqual([2, 2]);
  // Some drivers report the loss of the first connection late.
  lost[0]?.();
  expect(await connection.open()).toBe(2);
  await connection.close();
  expect(closed).toEqual([2]);
});

test('a connection that cannot be opened refuses the operation, with the reason', async () => {
  const cause = new Error('connection refused');
  const connection = new Connection({ open: () => Promise.reject(cause), close: () => {} });
  await expect(connection.open()).rejects.toMatchObject({ name: 'Refused', cause });
});

test('closing a connection that is not open does nothing', async () => {
  const { connection, closed } = counted();
  await connection.close();
  expect(closed).toEqual([]);
});

test('concurrent operations open a connection only once', async () => {
  const { connection, lost } = counted();
  expect(await Promise.all([connection.open(), connection.open()])).toEqual([1, 1]);
  expect(lost).toHaveLength(1);
});

test('an ended connection is not reopened, and is closed if it was still opening', async () => {
  const { connection, closed } = counted();
  const opening = connection.open();
  await connection.end();
  await opening;
  expect(closed).toEqual([1]);
  await expect(connection.open()).rejects.toMatchObject({ name: 'Refused' });
});

/** Returns an attempt that fails with each of these errors in turn, and then succeeds. */
const failing =
  (...errors: Error[]) =>
  (): Promise<string> => {
    const error = errors.shift();
    return error ? Promise.reject(error) : Promise.resolve('done');
  };

const { signal } = new AbortController();

test('a refused first attempt is a definite failure', async () => {
  await expect(retrying(failing(new Refused()), signal)).rejects.toBeInstanceOf(Refused);
});

test('a refusal after an indeterminate attempt is retried', async () => {
  expect(await retrying(failing(new Error(), new Refused()), signal)).toBe('done');
});

test('retries stop when the operation is aborted', async () => {
  await expect(retrying(failing(new Error()), AbortSignal.abort())).rejects.toMatchObject({
    name: 'AbortError',
  });
});
