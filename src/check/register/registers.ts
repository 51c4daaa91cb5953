import { memoize } from '../../base/memoize.js';
import type { Value } from '../../history/event.js';
import type { History, Operation } from '../../history/operation.js';
import { fieldsOf } from '../core/fields-of.js';
import { type Inspection, inspectionsOf } from '../core/inspection.js';
import { noteRead, Register, RepeatedValueError, type Version } from './register.js';

/** The result of an acknowledged read for one key; a read of several keys has one for each of them. */
export interface Read {
  readonly operation: Operation;
  readonly register: Register;
  readonly value: Value;
  /** The version that was read; undefined if no write can have produced the value. Then `write` gives details. */
  readonly version: Version | undefined;
  /** The write of this value, even if it failed or was invoked only after the read had ended. */
  readonly write: Operation | undefined;
}

/** A history sorted by registers, from which all checkers of registers start. */
export interface Registers {
  readonly byKey: ReadonlyMap<string | undefined, Register>;
  /**
   * Versions that may exist, because their writes were acknowledged or have an unknown outcome, in order of invocation.
   */
  readonly versions: readonly Version[];
  /** Reads in order of invocation. */
  readonly reads: readonly Read[];
  /** Acknowledged inspections of the final phase, in order of invocation. */
  readonly inspections: readonly Inspection[];
  /** All nodes to which clients spoke. */
  readonly nodes: ReadonlySet<string>;
}

/**
 * Returns the registers of a history, which are built once for all checkers.
 *
 * Every written value must be unique within its key, and differ from the initial value `null`, because reads and writes
 * are matched by their values.
 * @throws HistoryError when a value is written twice, or a result does not have the form that its operation requires
 */
export const registersOf = memoize((history: History): Registers => buildRegisters(history.operations));

/** Returns the registers of a history, or undefined if a value is written twice, so that reads do not tell of which write. */
export function registersToldByValue(history: History): Registers | undefined {
  try {
    return registersOf(history);
  } catch (error) {
    if (error instanceof RepeatedValueError) return undefined;
    throw error;
  }
}

/** Returns the registers of operations, which must be in order of invocation. */
export function buildRegisters(operations: readonly Operation[]): Registers {
  const builder = new Builder();
  for (const operation of operations) builder.addWrites(operation);
  for (const operation of operations) builder.addReads(operation);
  builder.addInspections(inspectionsOf(operations));
  return builder;
}

class Builder implements Registers {
  readonly byKey = new Map<string | undefined, Register>();
  readonly versions: Version[] = [];
  readonly reads: Read[] = [];
  readonly inspections: Inspection[] = [];
  readonly nodes = new Set<string>();

  addWrites(operation: Operation): void {
    if (operation.node !== undefined) this.nodes.add(operation.node);
    if (operation.f !== 'write') return;
    const version = this.#register(operation.key).write(operation);
    if (operation.type === 'fail') return;
    version.place = this.versions.length;
    this.versions.push(version);
  }

  addReads(operation: Operation): void {
    const { f, type } = operation;
    switch (f) {
      case 'write':
        return;
      case 'read':
        if (type === 'ok') this.#read(operation, operation.key, operation.output);
        return;
      case 'multi-read':
        if (type !== 'ok') return;
        for (const [key, value] of Object.entries(fieldsOf(operation))) this.#read(operation, key, value);
        return;
    }
  }

  addInspections(inspections: readonly Inspection[]): void {
    this.inspections.push(...inspections);
    for (const { values } of inspections) for (const key of values.keys()) this.#register(key);
  }

  #register(key: string | undefined): Register {
    let register = this.byKey.get(key);
    if (!register) {
      register = new Register(key, this.byKey.size);
      this.byKey.set(key, register);
    }
    return register;
  }

  #read(operation: Operation, key: string | undefined, value: Value): void {
    const register = this.#register(key);
    const found = register.findRecent(value, operation.index);
    const write = found?.write;
    const possible = !write || (write.type !== 'fail' && write.index < operation.completedIndex);
    const version = possible ? found : undefined;
    if (version) noteRead(version, operation);
    this.reads.push({ operation, register, value, version, write });
  }
}
