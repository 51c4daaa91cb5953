// Verifies disk faults by comparing the counters of the affected disks before and after.

import type { DiskCounters, Measured } from '../../api/monitor.js';
import { IndirectEvidence } from './indirect.js';
import {
  allValues,
  type Context,
  type Finding,
  forEach,
  noEffect,
  type Observer,
  withValue,
} from './observer.js';

type Counter = Exclude<keyof DiskCounters, 'calls'>;

/** The counters of a power failure. It is still a kill if they do not change. */
const OPTIONAL: ReadonlySet<Counter> = new Set(['discardedWrites', 'crashPoints']);

/** Observes the primitives that make disks fail or damage their contents. */
export class DiskObserver implements Observer {
  readonly #context: Context;
  readonly #disks = new Map<
    string,
    { readonly counters: Set<Counter>; readonly before: Measured<Partial<DiskCounters> | undefined> }
  >();
  readonly #indirect: IndirectEvidence;
  /** The nodes that lost power. */
  readonly #unpowered = new Set<string>();
  /** Whether the fault is about disks, so that killing nodes is only a means to that end. */
  isEssential = false;

  constructor(context: Context) {
    this.#context = context;
    this.#indirect = new IndirectEvidence(context, 'fillDisk');
  }

  /** Starts counting. Call it just before the primitive. */
  add(nodes: readonly string[], ...counters: readonly Counter[]): void {
    for (const node of nodes) {
      const disk = this.#disks.get(node) ?? { counters: new Set(), before: this.#context.monitor.disk(node) };
      for (const counter of counters) disk.counters.add(counter);
      this.#disks.set(node, disk);
    }
    if (counters.every((counter) => OPTIONAL.has(counter))) return;
    this.isEssential = true;
    this.#indirect.add(nodes);
  }

  /** Like `add`, for a power failure. */
  addPowerFailure(nodes: readonly string[]): void {
    this.add(nodes, 'discardedWrites');
    for (const node of nodes) this.#unpowered.add(node);
  }

  /** Waits for the counters to be read, which must not race with a primitive that changes them at once. */
  whenCounting(nodes: readonly string[]): Measured<unknown> {
    return forEach(nodes, (node) => this.#disks.get(node)?.before);
  }

  beforeHealing(): Measured<unknown> {
    return this.#indirect.beforeHealing();
  }

  afterHealing(): Measured<readonly Finding[]> {
    const disks = forEach(this.#unpowered, (node) => this.#context.monitor.disk(node));
    return withValue(disks, (counters) => {
      if (counters.length === 0 || counters.some((disk) => disk?.calls !== 0)) return this.#changes();
      // The nodes' data is elsewhere, so this was merely a kill and says nothing about durability.
      this.isEssential = true;
      return [noEffect('disk-unused', [...this.#unpowered].slice(0, 1))];
    });
  }

  #changes(): Measured<readonly Finding[]> {
    const perDisk = forEach(this.#disks, ([node, { counters, before }]) =>
      withValue(allValues([before, this.#context.monitor.disk(node)]), ([from, to]) =>
        [...counters].map((counter) => {
          const change = (to?.[counter] ?? NaN) - (from?.[counter] ?? NaN);
          if (change > 0) return { measured: { [counter]: change } };
          if (OPTIONAL.has(counter)) return {};
          return change === 0
            ? noEffect(counter === 'damagedFiles' ? 'no-files' : 'disk-unused', [node])
            : undefined;
        }),
      ),
    );
    return withValue(perDisk, (lists) => {
      const findings = lists.flat();
      const direct = findings.filter((finding) => finding !== undefined);
      return direct.length < findings.length ? [...direct, this.#indirect.finding()] : direct;
    });
  }
}
