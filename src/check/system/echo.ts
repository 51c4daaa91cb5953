import { defineChecker, type Findings } from '../../api/checker.js';
import { theActor } from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import type { History } from '../../history/operation.js';
import { isFields, scalarOf } from '../core/values.js';
import { Witness } from '../core/witness.js';

/** Returns what was echoed: the field `echo` if the history has whole answers, like Maelstrom's own. */
const returned = (output: Value): Value => (isFields(output) ? (output['echo'] ?? output) : output);

/**
 * A message that is sent to be echoed comes back unchanged.
 *
 *     p1  ├─ echo a: b ─┤
 */
export const echo = defineChecker({
  guarantee: 'echo',
  title: 'Echo',
  meaning: 'What is sent to be echoed comes back as it was.',
  operations: ['echo'],
  dataTypes: ['echo'],
  what: 'echoes',
  find({ operations }: History): Findings {
    const answered = operations.filter(({ type }) => type === 'ok');
    const wrong = answered.filter(
      ({ input, output }) => ![output, returned(output)].some((one) => scalarOf(one) === scalarOf(input)),
    );
    return {
      checked: answered.length,
      anomalies: wrong.map((operation) =>
        new Witness().add(operation).anomaly({
          kind: 'wrong-echo',
          guarantee: 'echo',
          facts: { sent: operation.input, returned: returned(operation.output) },
        }),
      ),
    };
  },
  anomalies: {
    /** An echo did not return the text that was sent. */
    'wrong-echo': {
      headline: () => 'Something else came back than was sent',
      explain(explainer) {
        const [operation] = explainer.operations;
        if (!operation) return undefined;
        return {
          sentence: say`At ${explainer.at(operation.invokedAt)} ${theActor(operation)} sent ${explainer.value(explainer.fact('sent'))} to be echoed, and got ${explainer.value(explainer.fact('returned'))}: ${strong('that is something else.')}`,
        };
      },
    },
  },
});
