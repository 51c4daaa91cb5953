import type { Scalar } from 'porcupine-ts';
import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, capitalizedActor } from '../../api/explainer.js';
import { formatTimes } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import type { History, Operation } from '../../history/operation.js';
import { scalarOf } from '../core/values.js';
import { Witness } from '../core/witness.js';

const generating = ['generate', 'insert'];
/** Names of other operations in a history of rows that get ids. */
const others = ['look-up', 'read'];

/**
 * No two clients are given the same id (Jepsen's `checker/unique-ids`).
 *
 *     p1  ├─ generate: 7 ─┤
 *     p2        ├─ generate: 7 ─┤
 *
 * An `insert` that answers the id of its row also counts as a generator. Each key is a separate generator.
 */
export const uniqueIds = defineChecker({
  guarantee: 'unique-ids',
  title: 'Unique ids',
  meaning: 'No id is given out twice.',
  operations: [...generating, ...others],
  dataTypes: ['unique-ids', 'rows'],
  what: 'ids given out after others',
  find({ operations: all }: History): Findings {
    const operations = all.filter(({ f }) => generating.includes(f));
    const generators = new Map<string | undefined, Map<Scalar, Operation[]>>();
    let acknowledged = 0;
    for (const operation of operations) {
      if (operation.type !== 'ok' || operation.output === null) continue;
      acknowledged++;
      let given = generators.get(operation.key);
      if (!given) generators.set(operation.key, (given = new Map<Scalar, Operation[]>()));
      const id = scalarOf(operation.output);
      const clients = given.get(id);
      if (clients) clients.push(operation);
      else given.set(id, [operation]);
    }
    const twice = [...generators.values()].flatMap((given) =>
      [...given.values()].filter(({ length }) => length > 1),
    );
    return {
      anomalies: twice.map(duplicate),
      checked: acknowledged - generators.size,
      facts: { attempts: operations.length, acknowledged, duplicated: twice.length },
    };
  },
  anomalies: {
    /** Two clients were given the same id. */
    'duplicate-id': {
      object: 'the generator',
      headline: (key) => `One id given out twice by ${key}`,
      explain(explainer) {
        const [first, second] = explainer.operations;
        if (!first || !second) return undefined;
        const count = explainer.fact('times');
        const more =
          typeof count === 'number' && count > 2 ? say` It was given out ${formatTimes(count)} in all.` : [];
        return {
          sentence: say`${capitalizedActor(first)} was given the id ${{ ...explainer.value(explainer.fact('id')), operation: first.index }} by ${explainer.key} at ${explainer.at(first.completedAt)}, and ${actorName(second)} the same at ${explainer.at(second.completedAt)}: ${strong('it is not unique.')}${more}`,
        };
      },
    },
  },
});

function duplicate(clients: readonly Operation[]): Anomaly {
  const [first, second] = clients as [Operation, Operation];
  return new Witness().add(first, second).anomaly({
    kind: 'duplicate-id',
    guarantee: 'unique-ids',
    ...(first.key !== undefined && { key: first.key }),
    facts: { id: first.output, times: clients.length },
  });
}
