import { jsonText, outputText } from '../core/format.js';
import { type Model, type Scalar, UNKNOWN } from '../core/model.js';
import { impossibleValue } from './register-refutation.js';

/**
 * Operations of a set. `contains` returns whether the value is a member. `add` and `remove` return whether they
 * changed the set, or `null` if the system does not report that.
 */
export interface SetInput<Value> {
  readonly f: 'add' | 'remove' | 'contains';
  readonly value: Value;
}

/**
 * Returns a model of a set with single-element operations. Each element is a partition, whose state is its
 * membership.
 */
export function set<Value extends Scalar>(): Model<boolean, SetInput<Value>, boolean | null> {
  return {
    name: 'set',
    init: () => false,
    step(isMember, { f }, output) {
      const after = f === 'contains' ? isMember : f === 'add';
      const expected = f === 'contains' ? isMember : after !== isMember;
      return output === UNKNOWN || output === null || output === expected ? [after] : [];
    },
    partition: ({ value }) => jsonText(value),
    refute: (operations) =>
      impossibleValue(
        false,
        operations,
        ({ input: { f }, output, outcome }) => {
          if (outcome !== 'ok' || typeof output !== 'boolean') return undefined;
          return f === 'contains' ? output : output === (f === 'remove');
        },
        ({ input: { f } }) => (f === 'contains' ? undefined : f === 'add'),
      ),
    readOnly: ({ f }, output) => f === 'contains' || output === false,
    overwrites: ({ f }, output) => f !== 'contains' && (output === null || output === UNKNOWN),
    hash: Number,
    describeOperation: ({ f, value }, output) =>
      `${f} ${String(value)}${output === null ? '' : ` → ${outputText(output)}`}`,
    describeState: (isMember) => (isMember ? 'in' : 'not in'),
  };
}
