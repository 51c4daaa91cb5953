import { expect, test } from 'vitest';
import { Refused } from '../../../src/api/client-functions.js';
import { retrying } from '../../../targets/databases/retrying.js';

/** Returns an attempt that fails with these errors, one after the other, and then succeeds. */
const failing =
  (...errors: Error[]) =>
  (): Promise<string> => {
    const error = errors.shift();
    return error ? Promise.reject(error) : Promise.resolve('done');
  };

const { signal } = new AbortController();

test('a refusal of the first attempt is certain', async () => {
  await expect(retrying(failing(new Refused()), signal)).rejects.toBeInstanceOf(Refused);
});

test('a refusal after an unknown outcome is none', async () => {
  expect(await retrying(failing(new Error(), new Refused()), signal)).toBe('done');
});

test('nothing is repeated when the operation has ended', async () => {
  await expect(retrying(failing(new Error()), AbortSignal.abort())).rejects.toMatchObject({
    name: 'AbortError',
  });
});
