import { defaultFinalRounds, type Plan, type PlannedFault } from '../../api/plan.js';
import { RECOVERY_MS } from '../../nemesis/minority.js';
import type { PlanClock } from './plan-clock.js';
import type { Session } from './session.js';

/** Pause before a question that was not answered is asked again. */
const PAUSE_MS = 100;

/** Returns the nodes that a fault leaves intact while it breaks all but a quorum; none for other kinds of faults. */
function quorumLeft({ nodes }: Plan, { kind, nodes: broken }: PlannedFault): readonly string[] {
  if (kind !== 'minority' || !Array.isArray(broken)) return [];
  return nodes.filter((node) => !(broken as readonly unknown[]).includes(node));
}

/** Context in which the nodes of a quorum are asked. */
export interface QuorumQuestions {
  readonly plan: Plan;
  readonly clock: PlanClock;
  /** Returns a session that asks one node. */
  readonly sessionFor: (node: string) => Session;
}

/**
 * Asks each node of the quorum for each key, as in the final phase, while a fault leaves only a quorum intact. A
 * question is repeated until it is answered. Every key is asked for twice: at once, when a new leader may just be
 * elected, and again when the quorum has had time to recover. Once all are answered, the fault is healed before its
 * time, because there is nothing left to wait for. All guarantees judge the answers, `liveness` among them.
 */
export function askQuorum(
  { plan, clock, sessionFor }: QuorumQuestions,
  fault: PlannedFault,
  heal: () => void,
): void {
  const nodes = quorumLeft(plan, fault);
  const question = (plan.final ?? defaultFinalRounds).find(({ each }) => each === 'key');
  if (nodes.length === 0 || !question) return;
  const recoveredMs = clock.elapsedMs + RECOVERY_MS;
  const endMs = clock.elapsedMs + fault.durationMs;
  let waiting = nodes.length;
  const ask = (session: Session, node: string, index: number): void => {
    if (clock.elapsedMs >= endMs) return;
    const key = plan.keys[index];
    if (key === undefined) {
      const waitMs = recoveredMs - clock.elapsedMs;
      if (waitMs > 0) clock.after(waitMs, () => ask(session, node, 0));
      else if (--waiting === 0) heal();
      return;
    }
    const operation = { atMs: 0, node, f: question.f, key, value: null };
    session.invoke(operation, { timeoutMs: plan.operationTimeoutMs }, ({ type }) => {
      if (type === 'ok') ask(session, node, index + 1);
      else clock.after(PAUSE_MS, () => ask(session, node, index));
    });
  };
  for (const node of nodes) ask(sessionFor(node), node, 0);
}
