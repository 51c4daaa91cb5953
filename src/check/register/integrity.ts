import type { Anomaly } from '../../api/anomaly.js';
import { companions, openingActor, theActor, verbOf } from '../../api/explainer.js';
import { showText } from '../../base/escape.js';
import { say, strong, valuePart } from '../../base/sentence.js';
import { defineRegisterChecker, impossibleRead } from './register-checker.js';

/**
 * Integrity: every value that is read, or that a replica holds at the end, was written by a client. The write did not
 * certainly fail, and was invoked before the value was seen. This needs no order of versions.
 *
 *     p1  ├─ read x: 7 ─┤        (nobody ever writes 7)
 */
export const integrity = defineRegisterChecker({
  guarantee: 'integrity',
  title: 'Integrity',
  meaning: 'Only values that some client wrote are ever read.',
  summary: 'no value out of thin air, from a write that definitely failed, or from the future',
  what: 'values returned by reads and by replicas',
  find({ byKey, reads, inspections }) {
    const anomalies: Anomaly[] = [];
    let checked = 0;
    for (const { operation, register, value, version, write } of reads) {
      if (value !== null) checked++;
      if (!version) anomalies.push(impossibleRead('integrity', operation, register, value, write));
    }
    for (const { operation, values } of inspections) {
      for (const [key, value] of values) {
        const register = byKey.get(key);
        if (value === null || !register) continue;
        checked++;
        const write = register.find(value)?.write;
        if (!write || write.type === 'fail' || write.index > operation.completedIndex) {
          anomalies.push(impossibleRead('integrity', operation, register, value, write));
        }
      }
    }
    return { anomalies, checked };
  },
  anomalies: {
    /** A read returned a value that nobody ever wrote. */
    'thin-air-read': {
      headline: (key) => `Value of ${key} out of thin air`,
      explain(explainer) {
        const [read] = explainer.operations;
        if (!read) return undefined;
        const value = explainer.fact('returned');
        return {
          sentence: say`At ${explainer.at(read.invokedAt)} ${theActor(read)} ${verbOf(read)} ${explainer.pair(value, read)}${companions(read, explainer.anomaly.key)}. ${strong('No client ever wrote')} ${explainer.value(value)} ${strong('to')} ${explainer.key}.`,
        };
      },
    },
    /** A read returned the value of a write that had definitely failed. */
    'failed-write-visible': {
      headline: (key) => `Failed write to ${key} became visible`,
      explain(explainer) {
        const [write, read] = explainer.operations;
        if (!write || !read) return undefined;
        const why = write.error ? say`, with the error ${valuePart(showText(write.error.kind, 40))}` : '';
        return {
          sentence: say`${openingActor(write)}'s ${explainer.what(write)} failed for certain at ${explainer.at(write.completedAt)}${why}, so it must never have any effect. Yet at ${explainer.at(read.invokedAt)} ${theActor(read)} ${verbOf(read)} ${explainer.pair(write.input, read)}: ${strong('a refused write took effect.')}`,
        };
      },
    },
    /** A read returned a value before its write had begun. */
    'read-from-the-future': {
      headline: (key) => `Value of ${key} read before it was written`,
      explain(explainer) {
        const [read, write] = explainer.operations;
        if (!write || !read) return undefined;
        return {
          sentence: say`${openingActor(read)} ${verbOf(read)} ${explainer.pair(write.input, read)} and had its answer at ${explainer.at(read.completedAt)}. Only at ${explainer.at(write.invokedAt)} did ${theActor(write)} begin to write that value: ${strong('it was read before it existed.')}`,
        };
      },
    },
  },
});
