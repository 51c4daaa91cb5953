// Building blocks that the checkers of all data types share. This file builds counterexamples. `values.ts` compares
// values, `event-order.ts` replays a history event by event, and `inspection.ts` parses the final state of replicas.

import type { Anomaly, AnomalyKind, AnomalyOf, Reason, Relation } from '../../api/anomaly.js';
import type { Operation } from '../../history/operation.js';

/** The fields of a register version that prove its position in real time. */
interface Version {
  readonly write: Operation | undefined;
  readonly firstReader: Operation | undefined;
  readonly invoked: number;
  readonly acknowledged: number;
}

/** Collects the operations of an anomaly, in the order in which they are explained, and the relations between them. */
export class Witness {
  readonly #operations = new Set<Operation>();
  /** A map, because the anomaly of a sum can have thousands of relations to deduplicate. */
  readonly #relations = new Map<string, Relation>();

  get operations(): readonly Operation[] {
    return [...this.#operations];
  }

  get relations(): readonly Relation[] {
    return [...this.#relations.values()];
  }

  add(...operations: readonly (Operation | undefined)[]): this {
    for (const operation of operations) if (operation) this.#operations.add(operation);
    return this;
  }

  /** Relates two operations. Does nothing if one is undefined, like the write of an initial value. */
  relate(from: Operation | undefined, to: Operation | undefined, reason: Reason): this {
    if (from && to && from !== to) {
      this.#relations.set(`${from.index} ${to.index} ${reason}`, { from: from.index, to: to.index, reason });
    }
    return this;
  }

  /** Relates two operations if the first completed before the second was invoked. */
  inRealTime(from: Operation, to: Operation): this {
    return from.completedIndex < to.index ? this.relate(from, to, 'real time') : this;
  }

  /** Adds the proof that version `a` is older than `b`. The initial value needs none. */
  older(a: Version, b: Version): this {
    if (!a.write) return this.add(b.write);
    if (a.acknowledged < b.invoked) return this.add(a.write, b.write).relate(a.write, b.write, 'real time');
    return this.add(a.write, a.firstReader, b.write)
      .relate(a.write, a.firstReader, 'wr')
      .relate(a.firstReader, b.write, 'real time');
  }

  /** Returns the anomaly that the operations prove. `defineChecker` fills in the guarantee. */
  anomaly<const Kind extends AnomalyKind>({
    register,
    key = register?.key,
    ...fields
  }: Omit<AnomalyOf<Kind>, 'operations' | 'relations' | 'guarantee' | 'key'> & {
    readonly key?: string | undefined;
    readonly guarantee?: string;
    /** Anything that has the anomaly's key. */
    readonly register?: { readonly key?: string | undefined };
  }): Anomaly {
    const operations = this.operations.map(({ index }) => index);
    return {
      guarantee: '',
      ...fields,
      ...(key !== undefined && { key }),
      operations,
      relations: this.relations,
    };
  }
}
