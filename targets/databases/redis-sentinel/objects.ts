import type { Value } from 'splitbrain';
import type { Driver } from './connect.js';

const texts = (values: unknown): readonly Value[] =>
  (values as readonly string[]).map((text) => JSON.parse(text) as Value);

/** Returns the value of a key: a text, a list or a set, whose parts are JSON; null if there is none. */
export async function valueOf(driver: Driver, key: string): Promise<Value> {
  // A key never changes its type.
  const type = await driver.sendCommand<string>(['TYPE', key]);
  if (type === 'list') return texts(await driver.sendCommand(['LRANGE', key, '0', '-1']));
  if (type === 'set') return texts(await driver.sendCommand(['SMEMBERS', key]));
  const text = await driver.sendCommand<string | null>(['GET', key]);
  return text === null ? null : (JSON.parse(text) as Value);
}

/** Returns all that a server holds, as inspections show it. */
export async function contentOf(driver: Driver): Promise<Record<string, { readonly value: Value }>> {
  const keys = await driver.sendCommand<string[]>(['KEYS', '*']);
  const entries = keys.map(async (key) => [key, { value: await valueOf(driver, key) }] as const);
  return Object.fromEntries(await Promise.all(entries));
}
