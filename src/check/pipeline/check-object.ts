import { checkInParallel, type ParallelOptions } from 'porcupine-ts';
import type { Deadline, Guarantee } from '../../api/checker.js';
import type { Verdict } from '../../api/verdict.js';
import { pluralize } from '../../base/format.js';
import { showValue } from '../../history/describe.js';
import type { History } from '../../history/operation.js';
import { withIndependentKeys } from '../data-types/normalize.js';
import { linearizableObject, type SearchedObject } from '../object/linearizable-object.js';
import { objectHistory, type ObjectOptions } from '../object/object-history.js';
import { checkClaims } from './pipeline.js';

/** The model of an object, known facts about it, and the limits of the search for an order. */
export interface ObjectCheck extends ObjectOptions {
  /** One of `objectModels`. */
  readonly model: string;
  /** Further guarantees that were requested. A model checks only linearizability, so any other is reported as unsupported. */
  readonly guarantees?: readonly Guarantee[] | undefined;
  /** True if values are `[key value]`; undefined if the user has not said so. */
  readonly independent?: boolean | undefined;
  /** Minimum number of chances to fail for linearizability to count as kept. */
  readonly minEvidence: number;
  readonly limits: ParallelOptions & { readonly timeoutMs: number };
  /** The end of `limits.timeoutMs`, which then also bounds the explanation and the notes. */
  readonly deadline?: Deadline | undefined;
}

/** The verdict on a history as that of one kind of object. */
export interface CheckedObject {
  readonly verdict: Verdict;
  /** Assumptions of the verdict that are not in the history, and those that would change it, a sentence each. */
  readonly notes: readonly string[];
}

/** Maximum time for trying another assumption, in milliseconds. */
const HINT_MS = 2_000;

/**
 * Judges whether a history is linearizable as that of an object. Orders are searched in threads.
 * @throws UnknownNameError when there is no such model
 * @throws UnsupportedOperationError when the model does not support an operation
 */
export async function checkObject(history: History, check: ObjectCheck): Promise<CheckedObject> {
  const searched = await search(history, check);
  const verdict = checkClaims(history, {
    claims: [...new Set(['linearizability', ...(check.guarantees ?? [])])].map((guarantee) => ({
      guarantee,
      because: 'asked for',
    })),
    whyUnsupported: () => '--model checks only linearizability. Check the history again without --model.',
    guarantees: ['linearizability'],
    checkers: [linearizableObject(check.model, check, searched)],
    requested: true,
    minEvidence: check.minEvidence,
    maxAnomalies: 20,
  });
  const { unknownReads } = searched.object;
  const notes = [
    unknownReads > 0 &&
      `${pluralize(unknownReads, 'read')} that answered null count${unknownReads === 1 ? 's' : ''} as unknown (--null-reads value takes null for what was there).`,
    verdict.valid === false && (await otherInitial(history, check, searched)),
    verdict.valid === false && (await otherKeys(history, check)),
  ];
  return { verdict, notes: notes.filter((note) => typeof note === 'string') };
}

async function search(
  history: History,
  { model, initial, nullReads, limits, deadline }: ObjectCheck,
): Promise<SearchedObject> {
  const object = objectHistory(history, model, { initial, nullReads });
  const made = {
    module: new URL('../object/make-model.js', import.meta.url),
    name: 'makeModel',
    arguments: object.arguments,
  };
  return {
    object,
    result: await checkInParallel(made, object.operations, limits),
    // Whoever names the model wants each answer judged, those about the initial value too.
    checked: object.tested.length,
    advice: '--timeout, --max-memory',
    deadline,
  };
}

/** Returns whether a history would be linearizable under another assumption, as far as that is quickly known. */
async function wouldHold(history: History, { limits, ...check }: ObjectCheck): Promise<boolean> {
  const timeoutMs = Math.min(check.deadline?.remainingMs() ?? limits.timeoutMs, HINT_MS);
  const { result } = await search(history, { ...check, limits: { ...limits, timeoutMs } });
  return result.verdict === true;
}

/** Tries the result of the first read as initial value, unless the user gave one: the default may be wrong. */
async function otherInitial(
  history: History,
  check: ObjectCheck,
  { object: { firstRead } }: SearchedObject,
): Promise<string | false> {
  if (check.initial !== undefined || firstRead === undefined || firstRead === null) return false;
  const value = showValue(firstRead);
  return (
    (await wouldHold(history, { ...check, initial: firstRead })) &&
    `It would be linearizable if it had held ${value} at first: say --initial ${value} if it did.`
  );
}

/** Tries whether values that are pairs may consist of a key and its value, unless the user has said so or not. */
async function otherKeys(history: History, check: ObjectCheck): Promise<string | false> {
  const keyed = check.independent === undefined ? withIndependentKeys(history) : undefined;
  return (
    keyed !== undefined &&
    (await wouldHold(keyed, check)) &&
    'It would be linearizable if its values were [key value]: say --independent if they are, --no-independent if not.'
  );
}
