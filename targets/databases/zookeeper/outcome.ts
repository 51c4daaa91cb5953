import { Refused } from 'splitbrain';

/** Codes with which ZooKeeper answers, apart from those that leave open whether the request was carried out. */
export const Code = {
  ok: 0,
  badArguments: -8,
  noNode: -101,
  noAuth: -102,
  badVersion: -103,
  nodeExists: -110,
} as const;

const known: ReadonlySet<number> = new Set(Object.values(Code));

/**
 * Throws an error unless the code is `ok`.
 * @throws Refused if the request certainly changed nothing
 */
export function expectOk(code: number): void {
  if (code === Code.ok) return;
  const message = `ZooKeeper answered with the error ${code}`;
  throw known.has(code) ? new Refused(message) : new Error(message);
}
