// Measures the effects of faults in a simulation. It only reads state, so it cannot change a run.

import type { FaultMonitor } from '../../api/monitor.js';
import type { Network } from './network.js';
import type { SimulatedNode } from './node.js';

/** Creates the monitor of a simulation. */
export function createMonitor(
  nodes: ReadonlyMap<string, SimulatedNode>,
  network: Pick<Network<unknown>, 'counters'>,
): FaultMonitor {
  return {
    process(id) {
      const node = nodes.get(id);
      if (!node?.alive) return node && 'down';
      return node.paused ? 'paused' : 'running';
    },
    // A simulated clock belongs to the machine, so it can be read while the node is down.
    clock: (id) => nodes.get(id)?.clock.injectedSkewMs(),
    disk: (id) => ({ ...nodes.get(id)?.disk.counters }),
    links: (links) => network.counters(links),
  };
}
