import type { ClientSession, Collection } from 'mongodb';
import type { Value } from 'splitbrain';
import type { Statements } from '../sql/transaction.js';
import type { StoredObject } from './objects.js';
import { errorForCommit } from './outcome.js';

/**
 * Returns the statements of a transaction.
 * @param areReadsLocking true to change what is read, so that no other transaction can change it meanwhile
 */
export function statements(
  session: ClientSession,
  objects: Collection<StoredObject>,
  areReadsLocking: boolean,
): Statements {
  const change = (_id: string, operator: string, field: string, value: Value): Promise<StoredObject | null> =>
    objects.findOneAndUpdate({ _id }, { [operator]: { [field]: value } }, { session, upsert: true });
  return {
    begin: () => Promise.resolve(session.startTransaction({ readConcern: { level: 'snapshot' } })),
    async r(key) {
      const found = areReadsLocking
        ? await change(key, '$inc', 'reads', 1)
        : await objects.findOne({ _id: key }, { session });
      return found?.value ?? null;
    },
    w: (key, json) => change(key, '$set', 'value', JSON.parse(json) as Value),
    append: (key, json) => change(key, '$push', 'value', JSON.parse(json) as Value),
    async commit() {
      try {
        await session.commitTransaction();
      } catch (error) {
        throw errorForCommit(error);
      }
    },
    rollback: () => session.abortTransaction(),
  };
}
