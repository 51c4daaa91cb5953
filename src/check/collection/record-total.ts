import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, capitalizedActor } from '../../api/explainer.js';
import { groupBy } from '../../base/collections.js';
import { say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { scalarOf } from '../core/values.js';
import { Witness } from '../core/witness.js';

const replacing = ['write', 'put', 'set'];
const writing = [...replacing, 'append', 'cas', 'compare-and-set'];
const deleting = ['delete', 'remove', 'del'];
const changing = [...writing, ...deleting];
const reading = ['read', 'get'];

/**
 * When all is quiet, a record has the value that was written last, and is gone if it was deleted last. What reads show before
 * that is not judged, so it suits stores whose replicas lag.
 *
 *     p1  ├─ write x 1 ─┤
 *     p2                  ├─ delete x ─┤
 *     p3                                 ├─ final read x: 1 ─┤
 *
 * A record that is not there reads as null or "". Nothing is proven for one to which these were written last, whose last
 * two changes overlap, or that has a change of unknown outcome.
 */
export const recordTotal = defineChecker({
  guarantee: 'record-total',
  title: 'Record total',
  needsQuiescence: true,
  meaning: 'In the end a record is there if it was written, and gone if it was deleted.',
  operations: [...changing, ...reading],
  dataTypes: ['key-value'],
  appliesTo: ({ operations }) =>
    operations.some(({ f }) => deleting.includes(f)) &&
    operations.some(({ final, f }) => final && reading.includes(f)),
  what: 'records whose last change is certain',
  find({ operations }): Findings {
    const records = [...groupBy(operations, ({ key }) => key).values()].flatMap(checked);
    return { anomalies: records.flatMap(({ anomaly }) => anomaly ?? []), checked: records.length };
  },
  anomalies: {
    /** A record was deleted and not written again, and is there in the end. */
    'returned-record': {
      object: 'the record',
      headline: (key) => `Deleted record ${key} came back`,
      explain(explainer) {
        const [deletion, read] = explainer.operations;
        if (!deletion || !read) return undefined;
        return {
          sentence: say`${capitalizedActor(deletion)} deleted ${explainer.key}, acknowledged at ${explainer.at(deletion.completedAt)}, and nobody wrote it while that was under way or later. In the end, at ${explainer.at(read.completedAt)}, ${actorName(read)} read ${explainer.value(read.output)}: ${strong('it had come back.')}`,
        };
      },
    },
    /** A record was written and not deleted, and is gone in the end. */
    'missing-record': {
      object: 'the record',
      headline: (key) => `Record ${key} is missing`,
      explain(explainer) {
        const [write, read] = explainer.operations;
        if (!write || !read) return undefined;
        return {
          sentence: say`${capitalizedActor(write)} wrote ${explainer.value(write.input)} to ${explainer.key}, acknowledged at ${explainer.at(write.completedAt)}, and nobody deleted it while that was under way or later. In the end, at ${explainer.at(read.completedAt)}, ${actorName(read)} read ${explainer.key}: ${isNothing(read.output) ? strong('there was nothing.') : say`it had the older value ${explainer.value(read.output)}, and ${strong('the write was lost.')}`}`,
        };
      },
    },
  },
});

/** Returns whether a value is what a read of a missing record answers. */
const isNothing = (value: Value): boolean => value === null || value === '';

/** Judges the operations on one record. Returns nothing if its last change is uncertain, or nobody looked afterwards. */
function checked(operations: readonly Operation[]): readonly { readonly anomaly?: Anomaly }[] {
  const changes = operations.filter(({ f, type }) => type !== 'fail' && changing.includes(f));
  const last = changes.at(-1);
  if (!last || last.type !== 'ok') return [];
  const isDeleted = deleting.includes(last.f);
  if (!isDeleted && isNothing(last.input)) return [];
  if (changes.some((change) => change !== last && change.completedIndex > last.index)) return [];
  const reads = operations.filter(
    ({ f, type, final, index }) =>
      final && type === 'ok' && reading.includes(f) && index > last.completedIndex,
  );
  if (reads.length === 0) return [];
  // A deleted record that is there is reported as such, whatever its value.
  const garbage = isDeleted ? undefined : garbageAmong(reads, changes);
  if (garbage) return [{ anomaly: garbage }];
  // Some replicas may lag, so an overwrite is lost only if no final read shows it.
  const isLost =
    replacing.includes(last.f) && reads.every(({ output }) => scalarOf(output) !== scalarOf(last.input));
  const wrong = reads.find(({ output }) => isLost || isNothing(output) !== isDeleted);
  if (!wrong) return [{}];
  return [
    {
      anomaly: new Witness()
        .add(last, wrong)
        .relate(last, wrong, 'real time')
        .anomaly({
          kind: isDeleted ? 'returned-record' : 'missing-record',
          guarantee: 'record-total',
          ...(last.key !== undefined && { key: last.key }),
          facts: {},
        }),
    },
  ];
}

/** Returns the anomaly of a final read whose value no client wrote, if there is one. */
function garbageAmong(reads: readonly Operation[], changes: readonly Operation[]): Anomaly | undefined {
  // Appends and compare-and-set produce values that are not the argument of any operation.
  if (changes.some(({ f }) => !replacing.includes(f) && !deleting.includes(f))) return undefined;
  const written = new Set(changes.map(({ input }) => scalarOf(input)));
  const read = reads.find(({ output }) => !isNothing(output) && !written.has(scalarOf(output)));
  if (!read) return undefined;
  return new Witness().add(read).anomaly({
    kind: 'thin-air-read',
    guarantee: 'record-total',
    ...(read.key !== undefined && { key: read.key }),
    facts: { returned: read.output },
  });
}
