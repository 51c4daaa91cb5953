import type { Collection, MongoClient } from 'mongodb';
import type { Value } from 'splitbrain';
import type { MongoOptions } from './options.js';

/** Name of the collection that has all objects. */
export const OBJECTS = 'objects';

/** An object, as the collection has it. */
export interface StoredObject {
  /** Its key. */
  readonly _id: string;
  readonly value?: Value;
}

/** Returns the collection of all objects, as a driver reaches it. */
export const objectsOf = (
  driver: MongoClient,
  { writeConcern, readConcern }: Pick<MongoOptions, 'writeConcern' | 'readConcern'>,
): Collection<StoredObject> =>
  driver.db().collection<StoredObject>(OBJECTS, {
    writeConcern: { w: writeConcern },
    readConcern: { level: readConcern },
  });
