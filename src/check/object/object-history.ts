import type { Keyed, Model, TimedOperation } from 'porcupine-ts';
import {
  completionPositionOf,
  describePosition,
  positionOf,
  type SourcePosition,
  type Value,
} from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import { type History, INSPECT, type Operation } from '../../history/operation.js';
import { makeModel, type ModelName } from './make-model.js';
import { describeOperations, type ModelOperation, type ObjectModel, UnexpectedValueError } from './model.js';
import { objectModelNamed, objectModels } from './models.js';

/**
 * Thrown when a model cannot judge an operation of a history; the message names the operation, and those that the model
 * supports.
 */
export class UnsupportedOperationError extends Error {
  override readonly name = 'UnsupportedOperationError';
}

/**
 * A history in the form that `porcupine-ts` judges, with the model of its object, or of one object for each
 * key.
 */
export interface ObjectHistory {
  readonly model: Model<unknown, unknown, unknown>;
  /** Arguments of `makeModel` that return the model. */
  readonly arguments: readonly [name: ModelName, initial: Value, isKeyed: boolean];
  /** Operations whose times are indexes of events, so that only operations that were concurrent count as such. */
  readonly operations: readonly TimedOperation<unknown, unknown>[];
  /** Number of reads that have an unknown result because they answered null. */
  readonly unknownReads: number;
  /** Answered operations whose answers could have contradicted the model. Without any, a history proves nothing. */
  readonly tested: readonly Operation[];
  /**
   * Result of the first answered read, if the object may have an initial value; undefined if a write that had begun by
   * then may have written it.
   */
  readonly firstRead: Value | undefined;
  /** Returns the recorded operation for one that was judged. */
  readonly sourceOf: (operation: TimedOperation<unknown, unknown>) => Operation;
}

/** Known facts about an object that its history does not contain. */
export interface ObjectOptions {
  /** Its initial value. Default: null, or the model's own. */
  readonly initial?: Value | undefined;
  /** Meaning of a read that answered null: a value, or an unknown result, as in Knossos. Default: a value. */
  readonly nullReads?: 'value' | 'unknown' | undefined;
}

/**
 * Prepares a history for judging it against a model.
 *
 * @param name one of `objectModels`
 * @throws UnknownNameError when there is no such model
 * @throws UnsupportedOperationError when the model does not support an operation
 */
export function objectHistory(
  history: History,
  name: string,
  { initial, nullReads = 'value' }: ObjectOptions = {},
): ObjectHistory {
  const known = objectModelNamed(name);
  const all = history.operations.filter(({ f, type }) => type !== 'fail' && f !== INSPECT);
  const kind = known.instead?.(new Set(all.map(({ f }) => f))) ?? known;
  if (initial !== undefined && !kind.takesInitial) {
    const able = objectModels.filter(({ takesInitial }) => takesInitial).map((model) => model.name);
    throw new UnsupportedOperationError(
      `The model ${kind.name} always begins empty, so there is no initial value to give. Models that take one: ${able.join(', ')}.`,
    );
  }
  const isKeyed = !kind.hasKeys && all.some(({ key }) => key !== undefined);
  const recorded = isKeyed && all.some(isIdleRead) ? all.filter((operation) => !isIdleRead(operation)) : all;
  const translator = new Translator(kind, isKeyed, nullReads);
  const parts = [kind.model, initial ?? kind.initial?.(recorded) ?? null, isKeyed] as const;
  // Sources are only needed for anomalies, and most histories have none.
  let sources: Map<number, Operation> | undefined;
  return {
    model: makeModel(...parts),
    arguments: parts,
    operations: recorded.map((operation) => translator.translate(operation)),
    unknownReads: translator.unknownReads,
    tested: kind.tested?.(recorded) ?? translator.tested,
    firstRead: kind.takesInitial ? unwrittenFirstRead(recorded, translator) : undefined,
    sourceOf({ call }) {
      sources ??= new Map(recorded.map((operation) => [operation.index, operation]));
      return sources.get(call) as Operation;
    },
  };
}

/** Returns whether an operation is a read that names no key and answered nothing, as in some independent tests. */
const isIdleRead = ({ f, key, input, output }: Operation): boolean =>
  key === undefined && input === null && output === null && ['read', 'get'].includes(f);

function unwrittenFirstRead(recorded: readonly Operation[], translator: Translator): Value | undefined {
  const first = recorded.find((operation) => translator.isRead(operation));
  if (!first) return undefined;
  const value = formatJson(first.output);
  const puts = ({ input }: Operation): boolean =>
    [input, ...(Array.isArray(input) ? (input as readonly Value[]) : [])].some(
      (part) => formatJson(part) === value,
    );
  for (const operation of recorded) {
    if (operation.index >= first.completedIndex) break;
    if (puts(operation)) return undefined;
  }
  return first.output;
}

/** Translates recorded operations to a model's inputs and outputs. */
class Translator {
  readonly #kind: ObjectModel;
  readonly #isKeyed: boolean;
  readonly #nullReads: 'value' | 'unknown';
  readonly #understood = new Map<string, ModelOperation>();
  /** Number of reads that got an unknown result because they answered null. */
  unknownReads = 0;
  readonly tested: Operation[] = [];
  /** Keys of objects whose initial value a read has told. */
  readonly #told = new Set<string | undefined>();

  constructor(kind: ObjectModel, isKeyed: boolean, nullReads: 'value' | 'unknown') {
    this.#kind = kind;
    this.#isKeyed = isKeyed;
    this.#nullReads = nullReads;
    for (const understood of kind.operations) {
      for (const name of understood.names) this.#understood.set(name, understood);
    }
  }

  /** Returns whether an operation is a read that was answered. */
  isRead({ f, type }: Operation): boolean {
    return type === 'ok' && this.#understood.get(f)?.isRead === true;
  }

  translate(operation: Operation): TimedOperation<unknown, unknown> {
    const { index, f, key, type, completedIndex } = operation;
    const understood = this.#understood.get(f);
    if (!understood) {
      const others = objectModels
        .filter(({ operations }) => operations.some(({ names }) => names.includes(f)))
        .map(({ name }) => name);
      throw this.#unfit(
        operation,
        positionOf(operation),
        `the model ${this.#kind.name} does not know "${f}"`,
        others.length > 0 ? ` Models that know "${f}": ${others.join(', ')}.` : '',
      );
    }
    if (this.#isKeyed && key === undefined) {
      throw this.#unfit(operation, positionOf(operation), 'it names no key, and others do');
    }
    let isAsked = false;
    try {
      const input = this.#isKeyed
        ? ({ key: key as string, input: understood.ask(operation) } satisfies Keyed<unknown>)
        : understood.ask(operation);
      if (type === 'info') return { input, call: index, outcome: 'info' };
      if (understood.isRead && operation.output === null && this.#nullReads === 'unknown') {
        this.unknownReads++;
        return { input, call: index, outcome: 'info' };
      }
      isAsked = true;
      const output = understood.answer?.(operation) ?? null;
      if (!understood.isBlind?.(operation) && !this.#saysInitial(operation)) this.tested.push(operation);
      return { input, output, call: index, return: completedIndex, outcome: 'ok' };
    } catch (error) {
      if (!(error instanceof UnexpectedValueError)) throw error;
      const place = isAsked ? completionPositionOf(operation) : positionOf(operation);
      throw this.#unfit(operation, place, `expected ${error.message}`);
    }
  }

  /** Returns true for the answer that tells the initial value of an object. Nothing can contradict it. */
  #saysInitial({ key }: Operation): boolean {
    if (!this.#kind.isToldByFirstRead || this.#told.has(key)) return false;
    this.#told.add(key);
    return true;
  }

  /** @param place place of the invocation or completion that the model does not support */
  #unfit(
    { process, f, key, input, output, type }: Operation,
    place: SourcePosition,
    why: string,
    hint = '',
  ): Error {
    const about = key === undefined ? '' : ` ${key}`;
    const answer = type === 'ok' ? ` → ${short(output)}` : '';
    const where = describePosition(place).replace(/^l/, 'L');
    return new UnsupportedOperationError(
      `${where}: the operation ${f}${about} ${short(input)}${answer} of process ${process} does not fit: ${why}. ${this.#kind.name} understands ${describeOperations(this.#kind)}.${hint}`,
    );
  }
}

function short(value: Value): string {
  const text = formatJson(value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}
