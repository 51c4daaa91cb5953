import { bookings } from './bookings.js';
import type { ConflictRule } from './conflict-rules.js';
import { counter } from './counter.js';
import { list } from './list.js';
import type { KindContext, ObjectKind } from './object-kind.js';
import { register } from './register.js';
import { rows } from './rows.js';
import { set } from './set.js';
import { text } from './text.js';

/**
 * Returns the kinds of objects by the operations that change them.
 * @param own a project's own rule for conflicts of registers
 */
export function kindsByChange(context: KindContext, own?: ConflictRule): ReadonlyMap<string, ObjectKind> {
  const kinds = [
    register(context, own),
    counter(context),
    set(context),
    list(),
    rows(context),
    bookings(context),
    text(context),
  ];
  return new Map(kinds.flatMap((kind) => kind.changes.map((change) => [change, kind])));
}
