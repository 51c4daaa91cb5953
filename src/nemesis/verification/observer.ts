// What the observers of a fault have in common. Each one measures one aspect: processes, links, disks or clocks.

import type { ClusterKind } from '../../api/cluster.js';
import type { FaultMonitor, Measured } from '../../api/monitor.js';
import type { FaultEffect, Measurements, NoEffect } from '../../history/fault-effect.js';
import type { ActiveFaults, Footprint } from './active-faults.js';
import type { Responses } from './responses.js';

/** What an observer found. It has neither measurements nor a reason if the fault did not involve its aspect. */
export interface Finding {
  readonly measured?: Measurements;
  /** Why some part of the fault had no effect. */
  readonly none?: NoEffect | undefined;
  readonly unhealed?: FaultEffect['unhealed'];
}

/** Measures one aspect of one occurrence of a fault. */
export interface Observer {
  /** Takes the measurements that are only possible while the fault is in effect. */
  beforeHealing?(): Measured<unknown>;
  afterHealing(): Measured<readonly Finding[]>;
}

/** What an observer works with. */
export interface Context {
  readonly cluster: ClusterKind;
  readonly nodes: readonly string[];
  /** A monitor that neither rejects nor hangs. */
  readonly monitor: Required<FaultMonitor>;
  readonly nowMs: () => number;
  readonly responses: Responses;
  readonly active: ActiveFaults;
  /** The fault that is being observed. */
  readonly fault: Footprint;
}

/** Returns the finding that something had no effect. */
export const noEffect = (
  kind: NoEffect['kind'],
  nodes: readonly string[] = [],
  amount?: number,
): Finding => ({
  none: { kind, nodes, ...(amount !== undefined && { amount }) },
});

/** Passes a value to `next` once it is available. This stays synchronous if the value is, as the simulator requires. */
export const withValue = <Value, Result>(
  value: Measured<Value>,
  next: (value: Value) => Measured<Result>,
): Measured<Result> => (value instanceof Promise ? value.then(next) : next(value));

/** Like `Promise.all`, but synchronous if all values are. */
export const allValues = <Value>(values: readonly Measured<Value>[]): Measured<readonly Value[]> =>
  values.some((value) => value instanceof Promise)
    ? Promise.all(values.map(async (value) => value))
    : (values as readonly Value[]);

/** Measures each item, concurrently on a real cluster. */
export const forEach = <Item, Value>(
  items: Iterable<Item>,
  measure: (item: Item) => Measured<Value>,
): Measured<readonly Value[]> => allValues([...items].map(measure));
