// Tracks what overlapping faults do to each node, so that none is credited or blamed for the work of another.

import type { ProcessState } from '../../api/monitor.js';

/** What an active fault has touched so far. */
export interface Footprint {
  /** The nodes whose processes it may have stopped or started. */
  readonly processes: Set<string>;
  readonly clocks: Set<string>;
  /** The nodes whose links to the clients it has disturbed. */
  readonly clientLinks: Set<string>;
}

/** The faults that have started and have not been healed, and the state in which they mean to leave each node. */
export class ActiveFaults {
  readonly #faults = new Set<Footprint>();
  readonly #intended = new Map<string, ProcessState>();
  /** For each node, the callbacks that wait for the next change to its processes. */
  readonly #watchers = new Map<string, (() => void)[]>();
  /** For each node, the number of steps in progress that may start or resume it at any moment. */
  readonly #reviving = new Map<string, number>();
  /** Increases whenever a fault starts or ends. */
  epoch = 0;

  get size(): number {
    return this.#faults.size;
  }

  add(): Footprint {
    const fault: Footprint = { processes: new Set(), clocks: new Set(), clientLinks: new Set() };
    this.#faults.add(fault);
    this.epoch++;
    return fault;
  }

  remove(fault: Footprint): void {
    this.#faults.delete(fault);
    this.epoch++;
  }

  /** Returns whether an active fault other than this one has touched a part of a node. */
  isShared(fault: Footprint, part: keyof Footprint, node: string): boolean {
    for (const other of this.#faults) if (other !== fault && other[part].has(node)) return true;
    return false;
  }

  /** Returns the state that a node should be in after all primitives so far. */
  intended(node: string): ProcessState {
    return this.#intended.get(node) ?? 'running';
  }

  /** Notes that a fault is about to change the processes of a node. */
  change(fault: Footprint, node: string, state = this.intended(node)): void {
    fault.processes.add(node);
    this.#intended.set(node, state);
    for (const watcher of this.#watchers.get(node)?.splice(0) ?? []) watcher();
  }

  /** Calls back at the next change to a node's processes, or immediately if the node is being started or resumed. */
  onChange(node: string, watcher: () => void): void {
    if (this.#reviving.get(node)) watcher();
    else this.#watchers.set(node, [...(this.#watchers.get(node) ?? []), watcher]);
  }

  /** Notes that nodes may be started or resumed at any moment until the returned function is called. */
  reviving(nodes: readonly string[]): () => void {
    const add = (step: number): void => {
      for (const node of nodes) this.#reviving.set(node, (this.#reviving.get(node) ?? 0) + step);
    };
    add(1);
    return () => add(-1);
  }
}
