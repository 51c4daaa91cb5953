import type { Scalar } from 'porcupine-ts';
import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, capitalizedActor } from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import { completionPositionOf, HistoryError, isMap, type Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { scalarOf } from '../core/values.js';
import { Witness } from '../core/witness.js';

const INSERT = 'insert';
const LOOK_UP = 'look-up';

/**
 * A client that looks up a row by the id that it was given finds its own row or nothing, but never another client's.
 * This also holds if the row comes from a second system, such as a cache, that remembers ids for longer (GitHub's
 * incident of September 2012).
 *
 *     p1  ├─ insert 1: id 7 ─┤ ├─ look-up: id 7, row 1 ─┤
 *     p2                                                   ├─ insert 2: id 7 ─┤ ├─ look-up: id 7, row 1 ─┤
 *
 * A `look-up` answers `{"id": ID, "row": ROW}`. Each key is a separate table, and inserted values are unique.
 */
export const ownRow = defineChecker({
  guarantee: 'own-row',
  title: 'Own row',
  meaning: 'Whoever looks up the row of an id that it was given never finds another’s.',
  summary: 'who looks up the row of an id that it was given never finds another’s',
  operations: [INSERT, LOOK_UP, 'read'],
  dataTypes: ['rows'],
  what: 'rows found by an id that was given',
  find({ operations }: History): Findings {
    const anomalies: Anomaly[] = [];
    let checked = 0;
    /** Inserts by process, table and id. */
    const given = new Map<string, Operation>();
    const writers = new Map<string, Operation>();
    for (const operation of operations) {
      const { f, type, process, key = null, input, output } = operation;
      if (f === INSERT) {
        writers.set(nameOf(key, input), operation);
        if (type === 'ok') given.set(nameOf(process, key, output), operation);
      } else if (f === LOOK_UP && type === 'ok') {
        const { id, row } = foundBy(operation);
        const own = given.get(nameOf(process, key, id));
        if (!own || row === null) continue;
        checked++;
        if (scalarOf(row) === scalarOf(own.input)) continue;
        anomalies.push(foreign(own, operation, row, writers.get(nameOf(key, row))));
      }
    }
    return { anomalies, checked };
  },
  anomalies: {
    /** With the id that it was given, a client found the row of another one. */
    'foreign-row': {
      object: 'the table',
      headline: (key) => `Another’s row of ${key} shown`,
      explain(explainer) {
        const found = explainer.operations.at(-1);
        const own = explainer.operations.at(-2);
        const writer = explainer.operations.length > 2 ? explainer.operations[0] : undefined;
        if (!found || !own) return undefined;
        const id = explainer.value(explainer.fact('id'));
        const whose = writer
          ? say`, which ${actorName(writer)} had inserted${writer.type === 'ok' ? say` and was given ${explainer.value(writer.output)} for, too` : ''}`
          : '';
        return {
          sentence: say`${capitalizedActor(own)} inserted ${explainer.value(explainer.fact('own'))} into ${explainer.key} and was given the id ${id} at ${explainer.at(own.completedAt)}. At ${explainer.at(found.invokedAt)} it began to look up what has that id, and found ${explainer.value(explainer.fact('row'))}${whose}: ${strong('it was shown another’s row.')}`,
        };
      },
    },
  },
});

const nameOf = (...parts: readonly Value[]): string =>
  formatJson(parts.map((part): Scalar => scalarOf(part)));

/**
 * Returns the answer of a look-up.
 * @throws HistoryError when it is not `{"id": ID, "row": ROW}`
 */
function foundBy(operation: Operation): { readonly id: Value; readonly row: Value } {
  const { output } = operation;
  if (isMap(output) && 'id' in output) return { id: output['id'] ?? null, row: output['row'] ?? null };
  throw new HistoryError(
    completionPositionOf(operation),
    `expected the answer of this look-up to be {"id": ID, "row": ROW}, but it is ${formatJson(output)}.`,
  );
}

function foreign(own: Operation, found: Operation, row: Value, writer: Operation | undefined): Anomaly {
  return new Witness()
    .add(writer, own, found)
    .relate(own, found, 'session order')
    .anomaly({
      kind: 'foreign-row',
      guarantee: 'own-row',
      ...(own.key !== undefined && { key: own.key }),
      facts: { id: own.output, row, own: own.input },
    });
}
