// Interns states and operations as integers and memoizes the steps of a model, like `knossos.model.memo`.

import { canonicalText } from '../core/format.js';
import type { Model, Outcome } from '../core/model.js';

/**
 * Conservative memory estimates for a state, a step, and each character of a state's key. They were measured on
 * queues, which have many long states.
 */
const BYTES_PER_STATE = 650;
const BYTES_PER_STEP = 130;
const BYTES_PER_CHARACTER = 14;
const STATES_PER_MEASURE = 16;

const NONE: readonly number[] = [];

/** The memoized transition function of a model. */
export class Transitions<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #states: State[] = [];
  /** A singleton list for each state, which is the result of most steps. */
  readonly #singletons: (readonly number[])[] = [];
  readonly #byHash = new Map<string | number | bigint, number[]>();
  readonly #operations: { readonly input: Input; readonly output: Outcome<Output> }[] = [];
  readonly #numbers = new OperationNumbers();
  /** Resulting states by operation, then by state. */
  readonly #next: (readonly number[] | undefined)[][] = [];
  #bytes = 0;
  #measured = 0;

  constructor(model: Model<State, Input, Output>) {
    this.#model = model;
    this.state(model.init());
  }

  /** Approximate memory used by the known states and steps. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the number of a state. The initial state is 0. */
  state(state: State): number {
    const model = this.#model;
    const key = model.hash ? model.hash(state) : canonicalText(state);
    const known = this.#byHash.get(key);
    for (const number of known ?? []) {
      if (!model.equal || model.equal(this.#states[number] as State, state)) return number;
    }
    const number = this.#states.length;
    this.#states.push(state);
    this.#singletons.push([number]);
    if (known) known.push(number);
    else this.#byHash.set(key, [number]);
    this.#bytes += BYTES_PER_STATE + this.#sizeOf(state, key, number);
    return number;
  }

  /**
   * Returns all states that are reachable through the known operations, or undefined if there are more than `limit`.
   */
  closure(limit: number): number[] | undefined {
    for (let state = 0; state < this.#states.length; state++) {
      for (let operation = 0; operation < this.#operations.length; operation++) this.next(state, operation);
      if (this.#states.length > limit) return undefined;
    }
    return [...this.#states.keys()];
  }

  stateOf(number: number): State {
    return this.#states[number] as State;
  }

  /** Returns the number of an operation. */
  operation(input: Input, output: Outcome<Output>): number {
    const number = this.#numbers.of(input, output);
    if (number === this.#operations.length) {
      this.#operations.push({ input, output });
      this.#next.push([]);
    }
    return number;
  }

  /** Returns the states to which an operation may lead, or an empty list if it is illegal. */
  next(state: number, operation: number): readonly number[] {
    const row = this.#next[operation] as (readonly number[] | undefined)[];
    let states = row[state];
    if (!states) {
      const { input, output } = this.#operations[operation] as { input: Input; output: Outcome<Output> };
      const after = this.#model.step(this.stateOf(state), input, output);
      states = this.#numbersOf(after);
      row[state] = states;
      this.#bytes += BYTES_PER_STEP;
    }
    return states;
  }

  #numbersOf(states: readonly State[]): readonly number[] {
    if (states.length === 0) return NONE;
    if (states.length === 1) return this.#singletons[this.state(states[0] as State)] as readonly number[];
    return [...new Set(states.map((state) => this.state(state)))];
  }

  /** States with a custom hash are only measured by sampling. */
  #sizeOf(state: State, key: string | number | bigint, number: number): number {
    if (!this.#model.hash) return BYTES_PER_CHARACTER * (key as string).length;
    if (number % STATES_PER_MEASURE === 0) this.#measured = estimateBytes(state);
    return this.#measured;
  }
}

function estimateBytes(value: unknown): number {
  if (typeof value === 'string') return 16 + value.length;
  if (typeof value !== 'object' || value === null) return 8;
  const parts: Iterable<unknown> =
    Symbol.iterator in value ? (value as Iterable<unknown>) : Object.values(value);
  let bytes = 32;
  for (const part of parts) bytes += estimateBytes(part);
  return bytes;
}

/** Precedes the canonical text of an object in a path, to distinguish it from an equal string. */
const OBJECT = Symbol('value with parts');

class TrieNode {
  /** Number of the operation whose path ends here, or -1. */
  number = -1;
  #next: Map<unknown, TrieNode> | undefined;

  after(value: unknown): TrieNode {
    if (typeof value === 'object' && value !== null) return this.after(OBJECT).after(canonicalText(value));
    this.#next ??= new Map();
    let node = this.#next.get(value);
    if (!node) this.#next.set(value, (node = new TrieNode()));
    return node;
  }
}

/**
 * Numbers distinct operations from 0, using a trie, which is several times faster than building string keys. Equal
 * operations share a number if the fields of their inputs are in the same order, as they usually are.
 */
export class OperationNumbers {
  readonly #plainInputs = new TrieNode();
  readonly #otherInputs = new TrieNode();
  #count = 0;

  of(input: unknown, output: unknown): number {
    let node = this.#plainInputs;
    if (isPlain(input)) {
      for (const name in input) node = node.after(name).after(input[name]);
    } else node = this.#otherInputs.after(input);
    // `null`, the output of most writes, adds no node.
    if (output !== null) node = node.after(output);
    if (node.number < 0) node.number = this.#count++;
    return node.number;
  }
}

const isPlain = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
