import { Refused, type Value } from 'splitbrain';

/** A step of a transaction. What is read takes the place of its third part. */
export type Step = readonly [kind: 'r' | 'w' | 'append', key: string | number, value: Value];

/** The statements of a transaction, as one database and its driver want them. */
export interface Statements {
  /** Begins a transaction that reads and changes these objects. */
  readonly begin: (keys: readonly string[]) => Promise<unknown>;
  /** Returns an object's value, or null if there is none. */
  readonly r: (key: string) => Promise<Value>;
  /** Replaces an object's value by one in JSON. */
  readonly w: (key: string, json: string) => Promise<unknown>;
  /** Appends an element in JSON to an object's list. */
  readonly append: (key: string, json: string) => Promise<unknown>;
  /** Commits the transaction. Throws `Refused` if the server says that it was rolled back. */
  readonly commit: () => Promise<unknown>;
  readonly rollback: () => Promise<unknown>;
}

/** Returns whether a transaction only reads. */
export const onlyReads = (steps: readonly Step[]): boolean => steps.every(([kind]) => kind === 'r');

/**
 * Executes a transaction, once, and returns its steps with what was read.
 * @param hangUp ends the connection
 * @throws Refused if it certainly was rolled back
 */
export async function transact(
  statements: Statements,
  steps: readonly Step[],
  hangUp: () => Promise<unknown>,
): Promise<readonly Step[]> {
  const done: Step[] = [];
  try {
    await statements.begin([...new Set(steps.map(([, key]) => String(key)))]);
    for (const [kind, key, value] of steps) {
      if (kind === 'r') done.push([kind, key, await statements.r(String(key))]);
      else {
        await statements[kind](String(key), JSON.stringify(value));
        done.push([kind, key, value]);
      }
    }
  } catch (error) {
    // Without COMMIT nothing stays, also if the connection is lost. But some servers commit at the next BEGIN what a
    // connection has left open.
    await statements.rollback().catch(hangUp);
    throw new Refused('Rolled back', { cause: error });
  }
  try {
    await statements.commit();
  } catch (error) {
    if (onlyReads(steps)) throw new Refused('Not committed', { cause: error });
    throw error;
  }
  return done;
}
