// Evidence for faults that a cluster cannot measure, as is common on an existing cluster.

import type { Link } from '../../api/cluster.js';
import type { Measured, VerifiableFault } from '../../api/monitor.js';
import { type Context, type Finding, forEach, noEffect, withValue } from './observer.js';
import type { Sample } from './responses.js';

/** How long a request must have been pending to count as unserved. A busy machine causes shorter delays. */
const STALL_MS = 400;

/** Asks the user's commands whether a fault is in effect, and otherwise looks for an outage that only it can explain. */
export class IndirectEvidence {
  readonly #context: Context;
  readonly #fault: VerifiableFault;
  readonly #subjects = new Map<string, readonly [node: string, from?: string]>();
  #sample: (() => Sample) | undefined;
  #confirmations: readonly (boolean | undefined)[] = [];

  constructor(context: Context, fault: VerifiableFault) {
    this.#context = context;
    this.#fault = fault;
  }

  /** Notes that the fault is being applied to these nodes or links. */
  add(subjects: readonly (string | Link)[]): void {
    this.#sample ??= this.#context.responses.collect();
    for (const subject of subjects)
      this.#subjects.set(String(subject), typeof subject === 'string' ? [subject] : [subject[1], subject[0]]);
  }

  beforeHealing(): Measured<unknown> {
    this.#sample?.();
    return withValue(this.#ask(), (confirmations) => (this.#confirmations = confirmations));
  }

  #ask(): Measured<readonly (boolean | undefined)[]> {
    const { monitor } = this.#context;
    return forEach(this.#subjects.values(), ([node, from]) => monitor.confirm(this.#fault, node, from));
  }

  /** Returns what is known about the fault, if no direct measurement is available. */
  finding(): Finding {
    const [[node, from] = []] = this.#subjects.values();
    const example = [from, node].filter((name) => name !== undefined);
    const confirmed = this.#confirmations.filter(Boolean).length;
    if (confirmed > 0) return { measured: { confirmed } };
    if (this.#confirmations.includes(false)) return noEffect('not-confirmed', example);
    const sample = this.#sample?.();
    const unserved = this.#context.nodes.reduce(
      (sum, name) => sum + (sample?.outageOf(name, STALL_MS) ?? 0),
      0,
    );
    return unserved > 0 ? { measured: { unserved } } : noEffect('not-observed', example);
  }
}
