import { memoize } from '../../base/memoize.js';
import type { Value } from '../../history/event.js';
import type { History } from '../../history/operation.js';
import { isListOfSteps } from '../../history/steps.js';
import { INSPECT } from '../core/inspection.js';

/**
 * The kinds of values by which subjects of histories are distinguished. `gaps` is a list that contains null, and
 * `steps` a list of operations within a transaction, such as `[["r", "x", null], ["append", "y", 3]]`.
 */
export type Shape = 'null' | 'whole' | 'scalar' | 'list' | 'gaps' | 'map' | 'steps';

/** The operations of one name in a history, including those that failed, with the shapes of their values. */
export interface OperationUsage {
  /** `Operation.f`. */
  readonly name: string;
  /** Shapes of the arguments. */
  readonly takes: ReadonlySet<Shape>;
  /** Shapes of the answers of operations that are `ok`. */
  readonly answers: ReadonlySet<Shape>;
  /** Names of the steps of transactions, such as `r` and `append`. */
  readonly steps: ReadonlySet<string>;
}

/** Returns the operations of a history by name, except for inspections of replicas, which any subject can have. */
export const operationUsage = memoize(summarise);

interface Summary {
  readonly name: string;
  readonly takes: Set<Shape>;
  readonly answers: Set<Shape>;
  readonly steps: Set<string>;
}

function summarise({ operations }: History): readonly OperationUsage[] {
  const byName = new Map<string, Summary>();
  for (const { f, type, input, output } of operations) {
    if (f === INSPECT) continue;
    let usage = byName.get(f);
    if (!usage) {
      usage = { name: f, takes: new Set(), answers: new Set(), steps: new Set() };
      byName.set(f, usage);
    }
    usage.takes.add(noteShape(input, usage));
    if (type === 'ok') usage.answers.add(noteShape(output, usage));
  }
  return [...byName.values()];
}

function noteShape(value: Value, { name: operation, steps }: Summary): Shape {
  // A transaction may have no steps.
  if (operation === 'txn' && Array.isArray(value) && value.length === 0) return 'steps';
  const shape = shapeOf(value);
  if (shape === 'steps') for (const [name] of value as readonly (readonly [string])[]) steps.add(name);
  return shape;
}

/** Returns the shape of a value. */
export function shapeOf(value: Value): Shape {
  if (value === null) return 'null';
  if (Array.isArray(value)) return shapeOfList(value as readonly Value[]);
  if (typeof value === 'object') return 'map';
  return Number.isInteger(value) || typeof value === 'bigint' ? 'whole' : 'scalar';
}

function shapeOfList(items: readonly Value[]): Shape {
  if (isListOfSteps(items)) return 'steps';
  return items.includes(null) ? 'gaps' : 'list';
}
