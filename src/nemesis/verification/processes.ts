// Verifies that killed nodes are down and paused nodes are stopped, and that both run again after healing.

import type { Measured, ProcessState } from '../../api/monitor.js';
import { type Context, type Finding, forEach, noEffect, type Observer, withValue } from './observer.js';
import type { Sample } from './responses.js';

/** How long a request must have been pending to suggest that its node is paused. */
const SILENCE_MS = 100;

type Stopped = Exclude<ProcessState, 'running'>;

/** One attempt to kill or pause one node. */
interface Stop {
  readonly node: string;
  readonly intended: Stopped;
  /** Whether the node was down or paused before. */
  readonly isRedundant: boolean;
  /** The node's state as last measured. */
  state?: ProcessState | undefined;
  /** What the user's own check found, if the state could not be measured. */
  isVerified?: boolean | undefined;
  /** Whether a primitive, perhaps of another fault, has changed the node's processes since. */
  isOver: boolean;
  /** Whether it was over before its state could be measured. */
  isSuperseded?: boolean;
  /** Returns the requests that were sent while the node should have been stopped. */
  sample?: () => Sample;
  /** Whether a partition can explain why clients got no responses. */
  isUnreachable?: boolean;
}

/** Observes the primitives that stop and start nodes. */
export class ProcessObserver implements Observer {
  readonly #context: Context;
  readonly #stops: Stop[] = [];
  /** The nodes that this fault has started or resumed, and that nothing has touched since. */
  readonly #revived = new Set<string>();
  /** The nodes that have lost power at one of this fault's crash points. */
  readonly #crashed = new Set<string>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Runs a primitive that kills or pauses nodes, and then measures their state. */
  stop(nodes: readonly string[], intended: Stopped, primitive: () => Measured<void>): Measured<void> {
    const { monitor, responses } = this.#context;
    const stops = nodes.map((node) => this.#begin(node, intended));
    const measure = (stop: Stop): Measured<void> => {
      if (!stop.isOver) stop.sample = responses.collect();
      return withValue(monitor.process(stop.node), (state) => {
        stop.state = state;
        stop.isSuperseded = stop.isOver;
      });
    };
    return withValue(primitive(), () => withValue(forEach(stops, measure), () => {}));
  }

  #begin(node: string, intended: Stopped): Stop {
    const { active, fault, monitor, cluster } = this.#context;
    // On a real cluster, measuring first would delay the fault, and measuring concurrently would race with it.
    const before = cluster === 'simulation' ? monitor.process(node) : active.intended(node);
    const isRedundant = (before === 'down' || before === intended) && !this.#crashed.delete(node);
    const stop: Stop = { node, intended, isRedundant, isOver: false };
    const noteReachability = (): void =>
      void (stop.isUnreachable ||= active.isShared(fault, 'clientLinks', node));
    noteReachability();
    active.change(fault, node, before === 'down' && intended === 'paused' ? undefined : intended);
    active.onChange(node, () => {
      stop.isOver = true;
      stop.sample?.();
      noteReachability();
    });
    this.#stops.push(stop);
    return stop;
  }

  /** Notes that a node has reached a crash point, so that the kill that follows does not look redundant. */
  crashed(node: string): void {
    this.#crashed.add(node);
  }

  /**
   * Runs a primitive that may start or resume nodes.
   * @param from the state that it ends, if it is sure to end one
   */
  revive(
    nodes: readonly string[],
    from: Stopped | undefined,
    primitive: () => Measured<void>,
  ): Measured<void> {
    const { active, fault } = this.#context;
    for (const node of nodes) {
      const applies = active.intended(node) === from;
      active.change(fault, node, applies ? 'running' : undefined);
      if (!applies) continue;
      this.#revived.add(node);
      active.onChange(node, () => this.#revived.delete(node));
    }
    const step = primitive();
    return step instanceof Promise ? step.finally(active.reviving(nodes)) : step;
  }

  beforeHealing(): Measured<unknown> {
    const { monitor } = this.#context;
    // A process may take a moment to exit, and a supervisor may have restarted one that had.
    const doubtful = this.#stops.filter(
      ({ node, intended, state, isOver, sample }) =>
        !isOver && ((sample?.().answeredBy(node) ?? 0) > 0 || state !== intended),
    );
    return forEach(doubtful, (stop) =>
      withValue(monitor.process(stop.node), (state) => {
        if (stop.isOver) return undefined;
        stop.state = state;
        if (state !== undefined) return undefined;
        return withValue(
          monitor.confirm(stop.intended === 'down' ? 'kill' : 'pause', stop.node),
          (isVerified) => {
            if (!stop.isOver) stop.isVerified = isVerified;
          },
        );
      }),
    );
  }

  /** @param mayStayDown whether a node has a reason not to start, such as a damaged disk */
  afterHealing(mayStayDown: (node: string) => boolean = () => false): Measured<readonly Finding[]> {
    const { active, fault, monitor } = this.#context;
    const findings = this.#stops.map((stop) => this.#findingOf(stop));
    const checkHealed = (node: string): Measured<Finding> =>
      withValue(monitor.process(node), (state = 'running') => {
        const isAlone = this.#revived.has(node) && !active.isShared(fault, 'processes', node);
        const isHealed = state === 'running' || (state === 'down' && mayStayDown(node));
        return isHealed || !isAlone ? {} : { unhealed: { kind: state, nodes: [node] } };
      });
    return withValue(forEach(this.#revived, checkHealed), (healing) => [...findings, ...healing]);
  }

  #findingOf(stop: Stop): Finding {
    const { node, intended, state, isRedundant, isSuperseded, isUnreachable, isVerified } = stop;
    const sample = stop.sample?.();
    const answers = sample?.answeredBy(node) ?? 0;
    // Some drivers find other nodes by themselves, so a measurement normally outweighs a response. But a local process
    // may be only a launcher, such as `docker run`, whose server carries on without it.
    const isConfirmed =
      (state === intended || isVerified === true) && (answers === 0 || this.#context.cluster !== 'processes');
    if (answers > 0 && !isConfirmed) return noEffect('answered', [node], answers);
    if (isRedundant || (state === 'down' && intended === 'paused'))
      return noEffect('already-stopped', [node]);
    if (isConfirmed) return { measured: { [intended === 'down' ? 'killed' : 'paused']: 1 } };
    if (isSuperseded) return noEffect('superseded', [node]);
    if (state !== undefined) return noEffect('still-running', [node]);
    if (isVerified === false) return noEffect('not-confirmed', [node]);
    const silence = isUnreachable ? 0 : sample?.silenceOf(node, SILENCE_MS);
    const unserved = silence || sample?.outageOf(node, SILENCE_MS);
    return unserved ? { measured: { unserved } } : noEffect('not-observed', [node]);
  }
}
