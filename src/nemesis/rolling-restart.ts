import fc from 'fast-check';
import { z } from 'zod';
import type { AdminPort } from '../api/cluster.js';
import { nodesOf } from '../api/fault-fields.js';
import type { Fault, Heal } from '../api/fault.js';
import { afterwards, nodeList } from './machines.js';

const LEAST_PAUSE_MS = 10;

type RollingRestartFields = {
  /** All nodes, in the order in which they are restarted. */
  readonly nodes: readonly string[];
  /** Milliseconds for which each node is down, apart from the time that it takes to stop and to start. */
  readonly downMs: number;
  /** Milliseconds between the moment when a node works together with the others again and the next one's stop. */
  readonly pauseMs: number;
};

/**
 * An operator restarts one node after the other, as for an upgrade: each is told to stop, started again, and the next one follows
 * when all work together. It goes on from the first again while the fault lasts. Healing starts the node that is down.
 */
export const rollingRestart: Fault<RollingRestartFields> = {
  kind: 'rolling-restart',
  summary: 'an operator stops and starts one node after the other, as for an upgrade',
  needs: ['kill'],
  optIn: true,
  fields: z.object({
    nodes: nodeList.min(1),
    downMs: z.number().nonnegative(),
    // Without any pause simulated nodes, which start at once, would restart for ever in the same moment.
    pauseMs: z.number().min(LEAST_PAUSE_MS),
  }),
  draw: (nodes) =>
    fc.record({
      nodes: fc.shuffledSubarray([...nodes], { minLength: nodes.length }),
      downMs: fc.constantFrom(0, 50, 200, 1_000),
      pauseMs: fc.constantFrom(LEAST_PAUSE_MS, 50, 200, 1_000),
    }),
  describe({ nodes }) {
    const whose = nodesOf(nodes);
    return whose === undefined ? undefined : `rolling restart of ${whose}`;
  },
  inject: (port, fields) => restartInTurn(port, fields),
};

/** End of the last rolling restart of each cluster. The next one must not take a second node away meanwhile. */
const ends = new WeakMap<AdminPort, Promise<void>>();

/** Restarts nodes one after the other until the returned function is called. */
function restartInTurn(port: AdminPort, { nodes, downMs, pauseMs }: RollingRestartFields): Heal {
  let isOver = false;
  /** Node that is down, and the step that is under way with it. */
  let down: string | undefined;
  let step: void | Promise<void> = undefined;
  let callOff = (): void => {};

  /** Takes a step, and another one some time after it. An error of a step is that of the function that heals. */
  const take = (what: void | Promise<void>, delayMs: number, next: () => void): void => {
    step = what;
    const goOn = (): void => {
      if (!isOver) callOff = port.after(delayMs, next);
    };
    if (what instanceof Promise) what.then(goOn, () => {});
    else goOn();
  };
  const restart = (at: number): void => {
    const node = nodes[at % nodes.length] as string;
    down = node;
    take(port.shutDown([node]), downMs, () => {
      take(port.restart([node]), 0, () => {
        down = undefined;
        take(port.untilJoined?.(), pauseMs, () => restart(at + 1));
        // Nobody has to wait for that.
        step = undefined;
      });
    });
  };
  const earlier = ends.get(port);
  if (earlier) take(earlier, 0, () => restart(0));
  else restart(0);
  return () => {
    isOver = true;
    callOff();
    const ended = afterwards(step, () => (down === undefined ? undefined : port.restart([down])));
    if (ended instanceof Promise)
      ends.set(
        port,
        ended.catch(() => {}),
      );
    return ended;
  };
}
