import {
  type Completion,
  completionOf,
  type PlannedOperation,
  type RequestResult,
  type Value,
} from 'splitbrain';
import { type Body, isError } from 'splitbrain/replica';
import { inOrder } from '../parts/in-order.js';
import type { Context } from './changes.js';

/** Carries out a request: at a node, or by asking several. */
export type Send = (node: string, request: Body, done: (answer: RequestResult) => void) => void;

/** A version of a cart: marks for the items that were taken out, and those that are in it. */
interface Marked {
  readonly gone: readonly Value[];
  readonly items: readonly Value[];
}

/** A version of a cart as it is stored: a plain list if nothing is marked. */
type Cart = Marked | readonly Value[];

const union = (lists: readonly (readonly Value[])[]): readonly Value[] => [...new Set(lists.flat())];

/** Joins all versions of a cart. What is gone from one of them is gone. */
function merged(versions: readonly Cart[]): Marked {
  const marked = versions.map((version) => ('gone' in version ? version : { gone: [], items: version }));
  const gone = union(marked.map((version) => version.gone));
  return { gone, items: union(marked.map(({ items }) => items)).filter((item) => !gone.includes(item)) };
}

/**
 * Returns the part of a client that keeps shopping carts as applications on Dynamo do: it reads all versions of a cart, joins
 * them, changes the result, and writes it back with what it has seen. It returns false for operations on other objects.
 * @param how `union`: an item that is in any version is in the cart; `tombstones`: unless it was taken out of one
 */
export function cartClient(how: 'union' | 'tombstones') {
  return (operation: PlannedOperation, send: Send, done: (completion: Completion) => void): boolean => {
    const { f, key, node, value } = operation;
    if (f !== 'read' && f !== 'add' && f !== 'remove') return false;
    send(node, { type: 'open', key }, (opened) => {
      if (opened.kind !== 'reply' || isError(opened.body)) {
        // Nothing was written yet.
        const { error = { kind: 'unread' } } = completionOf(operation, opened);
        done({ type: 'fail', value, error });
        return;
      }
      const { value: versions, seen = {} } = opened.body as unknown as {
        readonly value: readonly Cart[] | null;
        readonly seen?: Context['seen'];
      };
      const { items, gone } = merged(versions ?? []);
      if (f === 'read') {
        done({ type: 'ok', value: inOrder(items) as Value });
        return;
      }
      if (f === 'remove' && !items.includes(value)) {
        done({ type: 'fail', value, error: { kind: 'not-there', text: 'it is not in the cart' } });
        return;
      }
      const others = items.filter((item) => item !== value);
      const left = f === 'add' ? [...others, value] : others;
      const next: Cart =
        how === 'union' ? left : { gone: f === 'add' ? gone : [...gone, value], items: left };
      send(node, { type: 'save', key, value: next, context: { seen } }, (saved: RequestResult) =>
        done(completionOf(operation, saved)),
      );
    });
    return true;
  };
}
