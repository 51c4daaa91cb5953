// A partial-order reduction. A message that can no longer have an effect, such as a response that arrives after a
// quorum was reached, commutes with every other step, so the search need not try different delivery times for it.
//
// This requires that the message is ignored in every state that its receiver can still reach, and those states are
// known only when the search ends. The reduction is therefore optimistic: it records its assumptions, and the search
// is repeated if one proves false.

import { getOrInsert } from '../../base/collections.js';
import type { Messages } from './interning.js';
import type { NodeState, NodeStates } from './node.js';

/** A node in one of its states. */
export interface NodeIn {
  readonly states: NodeStates;
  readonly state: NodeState;
}

/** The assumption that a message has no effect. */
interface Assumption {
  readonly to: NodeIn;
  readonly message: number;
  /** The sender; undefined for a client. */
  readonly from: NodeIn | undefined;
}

/** An upper bound on message numbers. */
const MAX_MESSAGES = 2 ** 22;

/** Identifies messages that have no effect. */
export class NoOpMessages {
  readonly #messages: Messages;
  #assumptions: Assumption[] = [];

  constructor(messages: Messages) {
    this.#messages = messages;
  }

  /**
   * Returns whether a message can be assumed to have no effect.
   * @param from the sender in its current state; undefined for a client
   */
  has(to: NodeIn, message: number, from: NodeIn | undefined): boolean {
    const { noOps } = to.state;
    // For most messages, the result does not depend on the sender's state.
    const always = noOps.get(message);
    if (always !== undefined) return always;
    const key = ((from?.state.id ?? -1) + 1) * MAX_MESSAGES + message;
    const known = noOps.get(key);
    if (known !== undefined) return known;
    const responses = responsesTo(to, message);
    const assumption = { to, message, from };
    const isNoOp = responses !== undefined && this.#areIgnored(responses, assumption);
    if (isNoOp) this.#assumptions.push(assumption);
    noOps.set(responses === undefined || responses.size === 0 ? message : key, isNoOp);
    return isNoOp;
  }

  /** Rechecks all assumptions, discards the false ones, and returns their number. */
  discardFalseAssumptions(): number {
    const responses = new Map<NodeState, Map<number, ReadonlySet<number> | undefined>>();
    const isTrue = (assumption: Assumption): boolean => {
      const { to, message } = assumption;
      const known = getOrInsert(responses, to.state, () => new Map());
      if (!known.has(message)) known.set(message, responsesTo(to, message));
      const now = known.get(message);
      return now !== undefined && this.#areIgnored(now, assumption);
    };
    const wrong = new Set(this.#assumptions.filter((assumption) => !isTrue(assumption)));
    this.#assumptions = this.#assumptions.filter((assumption) => !wrong.has(assumption));
    for (const { to, message } of wrong) to.state.noOps.set(message, false);
    return wrong.size;
  }

  /** Returns whether the sender will ignore all possible responses, even after a crash. */
  #areIgnored(responses: ReadonlySet<number>, { from }: Assumption): boolean {
    if (responses.size === 0) return true;
    if (!from) return false;
    for (const response of responses)
      if (this.#messages.get(response).dest !== from.states.node) return false;
    for (const state of reachableFrom(from.state, true)) {
      if (!state.isAlive) continue;
      for (const response of responses) if (!from.states.ignores(state, response)) return false;
    }
    return true;
  }
}

/** Returns all responses that a message can cause, now or later. Returns undefined if it can have any other effect. */
function responsesTo({ states, state: from }: NodeIn, message: number): ReadonlySet<number> | undefined {
  const responses = new Set<number>();
  // A crash loses the message.
  for (const state of reachableFrom(from, false)) {
    const { to, sent, failure, readsClock } = states.step(state, message, state.nowMs);
    if (to !== state || failure !== undefined || readsClock) return undefined;
    for (const response of sent) responses.add(response);
  }
  return responses;
}

/** Yields a state and all states that are known to be reachable from it. */
function* reachableFrom(first: NodeState, includesCrashes: boolean): Iterable<NodeState> {
  const reached = new Set([first]);
  for (const state of reached) {
    yield state;
    for (const { to } of state.steps.values()) if (includesCrashes || to.isAlive) reached.add(to);
  }
}
