import type { Anomaly, AnomalyKind, AnomalyOf, Reason, Relation } from '../../api/anomaly.js';
import type { Operation } from '../../history/operation.js';

/** The part of a register's version that proves its position in real time. */
interface Version {
  readonly write: Operation | undefined;
  readonly firstReader: Operation | undefined;
  readonly invoked: number;
  readonly acknowledged: number;
}

/**
 * Collects the operations of an anomaly, in the order in which they are explained, and the reasons why they are
 * related.
 */
export class Witness {
  readonly #operations = new Set<Operation>();
  /** By their texts, since an anomaly of a sum can have one for each of thousands of changes. */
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

  /** Relates two operations. If one is missing, because the initial value has no write, nothing is added. */
  relate(from: Operation | undefined, to: Operation | undefined, reason: Reason): this {
    if (from && to && from !== to) {
      this.#relations.set(`${from.index} ${to.index} ${reason}`, { from: from.index, to: to.index, reason });
    }
    return this;
  }

  /** Relates two operations if the first ended before the second began. */
  inRealTime(from: Operation, to: Operation): this {
    return from.completedIndex < to.index ? this.relate(from, to, 'real time') : this;
  }

  /**
   * Adds the proof that `a` is older than `b` (`isOlder`, `tookEffectBefore`). For the initial value no proof is
   * needed.
   */
  older(a: Version, b: Version): this {
    if (!a.write) return this.add(b.write);
    if (a.acknowledged < b.invoked) {
      return this.add(a.write, b.write).relate(a.write, b.write, 'real time');
    }
    return this.add(a.write, a.firstReader, b.write)
      .relate(a.write, a.firstReader, 'wr')
      .relate(a.firstReader, b.write, 'real time');
  }

  /** Returns the anomaly that these operations prove. */
  anomaly<const Kind extends AnomalyKind>({
    register,
    ...claim
  }: Omit<AnomalyOf<Kind>, 'operations' | 'relations'> & {
    readonly register?: { readonly key: string | undefined };
  }): Anomaly {
    const { relations } = this;
    const operations = this.operations.map(({ index }) => index);
    return { ...claim, ...(register?.key !== undefined && { key: register.key }), operations, relations };
  }
}
