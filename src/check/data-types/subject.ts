import type { History } from '../../history/operation.js';
import type { OperationUsage, Shape } from './operation-usage.js';

/** An operation of a subject, and the shapes of its values. */
export interface DataTypeOperation {
  /** Names that histories use for it. */
  readonly names: readonly string[];
  /** Shapes that its argument may have. Default: any. */
  readonly takes?: readonly Shape[];
  /** Shapes that its answer may have. Default: any. */
  readonly answers?: readonly Shape[];
  /** True if other subjects have it too, such as a read: by itself it does not identify the subject. */
  readonly isShared?: true;
}

/** The subject of a history: the objects that its operations act on, such as registers, a set or a bank. */
export interface DataType {
  readonly name: string;
  /** Noun phrase that follows "taken for". */
  readonly title: string;
  readonly operations: readonly DataTypeOperation[];
  /** Names of the steps that its transactions may have. Default: it has no transactions. */
  readonly steps?: readonly string[];
  /** Checks a further condition on the whole history. */
  readonly fits?: (history: History, usages: readonly OperationUsage[]) => boolean;
  /** Converts a history to the operations that its checkers know. Default: returns it unchanged. */
  readonly prepare?: (history: History) => History;
  /** Name of the subject whose checkers judge the result of `prepare`. Default: its own. */
  readonly checkedAs?: string;
  /**
   * Name of the model, one of `objectModels`, by which linearizability is judged. Absent if the checkers of this
   * subject suffice.
   */
  readonly model?: string;
}

/**
 * Returns whether a history may have this subject: the subject has all of its operations, and all shapes of their
 * values.
 */
export function isAbout(dataType: DataType, history: History, usages: readonly OperationUsage[]): boolean {
  const known = usages.map((usage) => dataType.operations.find(({ names }) => names.includes(usage.name)));
  return (
    usages.every((usage, index) => isUsedAs(known[index], usage, dataType)) &&
    known.some((operation) => operation?.isShared !== true) &&
    (dataType.fits?.(history, usages) ?? true)
  );
}

function isUsedAs(
  operation: DataTypeOperation | undefined,
  { takes, answers, steps }: OperationUsage,
  { steps: knownSteps = [] }: DataType,
): boolean {
  if (!operation) return false;
  return isAmong(takes, operation.takes) && isAmong(answers, operation.answers) && isAmong(steps, knownSteps);
}

const isAmong = <T>(some: ReadonlySet<T>, all: readonly T[] | undefined): boolean =>
  all === undefined || [...some].every((one) => all.includes(one));
