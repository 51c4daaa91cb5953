import { ErrorCode } from 'splitbrain/replica';
import { type Edit, edited, editsOf, transformedLists } from '../../parts/text-edits.js';
import { includes } from '../../parts/version-vector.js';
import { isAmong, type Write } from '../write.js';
import { type KindContext, type ObjectKind, refusal } from './object-kind.js';

/** The value of a write: its edits, as they were made and as this leader has applied them. */
interface Edits {
  readonly made: readonly Edit[];
  readonly applied: readonly Edit[];
}

const editsIn = ({ value }: Write): Edits => value as Edits;

/**
 * A text whose edits name positions. A leader transforms each edit that arrives against those that its author did not
 * know, in the order in which it has applied them. No such transformation makes three leaders agree in all cases (Imine
 * and others, "Proving correctness of transformation functions in real-time groupware", ECSCW 2003): an order on which
 * all agree is missing, as a server would give it.
 */
export function transformedText({ node }: KindContext): ObjectKind {
  const shown = (held: readonly Write[]): string =>
    held.reduce((text, write) => edited(text, editsIn(write).applied), '');
  return {
    changes: ['type', 'erase'],
    prepare(held, f, value) {
      const found = editsOf(shown(held), { f, value, by: node });
      if (!found) return refusal(ErrorCode.keyDoesNotExist, 'there is no word to erase');
      return { value: { made: found.edits, applied: found.edits } satisfies Edits, answer: found.answer };
    },
    take(held, write) {
      if (isAmong(held, write)) return held;
      const unknown = held.filter((one) => !includes(write.after, one));
      const applied = unknown.reduce(
        (edits, one) => transformedLists(edits, editsIn(one).applied)[0],
        editsIn(write).made,
      );
      return [...held, { ...write, value: { made: editsIn(write).made, applied } satisfies Edits }];
    },
    value: shown,
  };
}
