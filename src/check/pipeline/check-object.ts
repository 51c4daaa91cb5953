// Implements `check --model`: checks only linearizability, against a model that the user names, in worker threads.

import { checkInParallel, type ParallelOptions } from 'porcupine-ts';
import type { Deadline, Guarantee } from '../../api/checker.js';
import type { Verdict } from '../../api/verdict.js';
import { pluralize } from '../../base/format.js';
import { showValue } from '../../history/describe.js';
import type { History } from '../../history/operation.js';
import { withIndependentKeys } from '../data-types/normalize.js';
import { linearizableObject, type SearchedObject } from '../object/linearizable-object.js';
import { modelModule, objectHistory, type ObjectOptions } from '../object/object-history.js';
import { checkClaims, request } from './pipeline.js';

/** The model to check against, and the limits of the search. */
export interface ObjectCheck extends ObjectOptions {
  /** The name of one of `objectModels`. */
  readonly model: string;
  /** Other requested guarantees, which are reported as unsupported. */
  readonly guarantees?: readonly Guarantee[] | undefined;
  /** Whether values are `[key value]` pairs, if the user has said so. */
  readonly independent?: boolean | undefined;
  readonly minEvidence: number;
  readonly limits: ParallelOptions & { readonly timeoutMs: number };
  /** The end of `limits.timeoutMs`, which also limits the explanation and the notes. */
  readonly deadline?: Deadline | undefined;
}

/** The time limit for trying an alternative assumption, in milliseconds. */
const HINT_MS = 2_000;

/**
 * Checks whether a history is linearizable. The notes describe assumptions that the verdict depends on.
 * @throws UnknownNameError if there is no such model
 * @throws UnsupportedOperationError if an operation does not fit the model
 */
export async function checkObject(
  history: History,
  check: ObjectCheck,
): Promise<{ readonly verdict: Verdict; readonly notes: readonly string[] }> {
  const searched = await search(history, check);
  const verdict = checkClaims(history, {
    ...request([...new Set(['linearizability', ...(check.guarantees ?? [])])], {
      minEvidence: check.minEvidence,
    }),
    guarantees: ['linearizability'],
    checkers: [linearizableObject(check.model, check, searched)],
    whyUnsupported: () => '--model checks only linearizability. Check the history again without --model.',
  });

  const notes: string[] = [];
  const { unknownReads, firstRead = null } = searched.object;
  if (unknownReads > 0) {
    notes.push(
      `Treated ${pluralize(unknownReads, 'read')} of null as unknown. Use --null-reads value if null is a value.`,
    );
  }
  if (verdict.valid !== false) return { verdict, notes };
  if (
    check.initial === undefined &&
    firstRead !== null &&
    (await wouldHold(history, { ...check, initial: firstRead }))
  ) {
    const value = showValue(firstRead);
    notes.push(
      `The history is linearizable if the initial value was ${value}. If so, use --initial ${value}.`,
    );
  }
  const keyed = check.independent === undefined && withIndependentKeys(history);
  if (keyed && (await wouldHold(keyed, check))) {
    notes.push(
      'The history is linearizable if its values are [key value] pairs. Use --independent if they are, and --no-independent if not.',
    );
  }
  return { verdict, notes };
}

async function search(history: History, check: ObjectCheck): Promise<SearchedObject> {
  const object = objectHistory(history, check.model, check);
  const module = modelModule();
  const result = await checkInParallel(
    { module, name: 'makeModel', arguments: object.arguments },
    object.operations,
    check.limits,
  );
  // With an explicit model, reads of the initial value count as evidence, too.
  return {
    object,
    result,
    checked: object.tested.length,
    advice: '--timeout, --max-memory',
    deadline: check.deadline,
  };
}

/** Returns whether a short search finds a linearization. */
async function wouldHold(history: History, { limits, ...check }: ObjectCheck): Promise<boolean> {
  const timeoutMs = Math.min(check.deadline?.remainingMs() ?? limits.timeoutMs, HINT_MS);
  const { result } = await search(history, { ...check, limits: { ...limits, timeoutMs } });
  return result.verdict === true;
}
