import type { Messages } from './messages.js';
import type { NodeState, NodeStates } from './node-states.js';

/** A node in one of its states. */
export interface NodeIn {
  readonly states: NodeStates;
  readonly state: NodeState;
}

/** The belief that a message makes no difference any more. */
interface Belief {
  readonly to: NodeIn;
  readonly message: number;
  /** The node that has sent the message; undefined if a client has. */
  readonly from: NodeIn | undefined;
}

/** Greater than the number of any message. */
const MAX_MESSAGES = 2 ** 22;

/**
 * Messages that make no difference any more, such as an answer that comes after enough others, or a late question whose answer will
 * be ignored. When they arrive is all the same, so the search need not try it.
 *
 * Nodes must ignore them in every state that they can still reach, and those are only known when the search has ended. Until then
 * this is a belief, which `mistakes` looks into; after a mistake the search must be repeated.
 */
export class IdleMessages {
  readonly #messages: Messages;
  #beliefs: Belief[] = [];

  constructor(messages: Messages) {
    this.#messages = messages;
  }

  /**
   * Returns whether a message may be believed to make no difference.
   * @param from the node that has sent it, as it is now; undefined if a client has
   */
  has(to: NodeIn, message: number, from: NodeIn | undefined): boolean {
    const { idle } = to.state;
    // Most messages do something, or nothing at all, whoever has sent them.
    const always = idle.get(message);
    if (always !== undefined) return always;
    const key = ((from?.state.id ?? -1) + 1) * MAX_MESSAGES + message;
    const known = idle.get(key);
    if (known !== undefined) return known;
    const answers = answersTo(to, message);
    const belief = { to, message, from };
    const isIdle = answers !== undefined && this.#areIgnored(answers, belief);
    if (isIdle) this.#beliefs.push(belief);
    idle.set(answers === undefined || answers.size === 0 ? message : key, isIdle);
    return isIdle;
  }

  /** Returns the number of beliefs that have turned out to be wrong. They are given up. */
  mistakes(): number {
    const answers = new Map<NodeState, Map<number, ReadonlySet<number> | undefined>>();
    const isTrue = (belief: Belief): boolean => {
      const { to, message } = belief;
      let known = answers.get(to.state);
      if (!known) answers.set(to.state, (known = new Map<number, ReadonlySet<number> | undefined>()));
      if (!known.has(message)) known.set(message, answersTo(to, message));
      const now = known.get(message);
      return now !== undefined && this.#areIgnored(now, belief);
    };
    const wrong = new Set(this.#beliefs.filter((belief) => !isTrue(belief)));
    this.#beliefs = this.#beliefs.filter((belief) => !wrong.has(belief));
    for (const { to, message } of wrong) to.state.idle.set(message, false);
    return wrong.size;
  }

  /** Returns whether the sender of a message will ignore all possible answers, also after a crash. */
  #areIgnored(answers: ReadonlySet<number>, { from }: Belief): boolean {
    if (answers.size === 0) return true;
    if (!from) return false;
    for (const answer of answers) if (this.#messages.get(answer).dest !== from.states.node) return false;
    for (const state of reachedFrom(from.state, true)) {
      if (!state.isAlive) continue;
      for (const answer of answers) if (!from.states.ignores(state, answer)) return false;
    }
    return true;
  }
}

/** Returns all messages that a node may send because of a message, now or later; undefined if it may do anything else. */
function answersTo({ states, state: from }: NodeIn, message: number): ReadonlySet<number> | undefined {
  const answers = new Set<number>();
  // A crash loses the message.
  for (const state of reachedFrom(from, false)) {
    const { to, sent, failure, readsClock } = states.step(state, message, state.nowMs);
    if (to !== state || failure !== undefined || readsClock) return undefined;
    for (const answer of sent) answers.add(answer);
  }
  return answers;
}

/** Returns a state with all that are known to follow it. */
function* reachedFrom(first: NodeState, alsoAfterCrash: boolean): Iterable<NodeState> {
  const reached = new Set([first]);
  for (const state of reached) {
    yield state;
    for (const { to } of state.steps.values()) if (alsoAfterCrash || to.isAlive) reached.add(to);
  }
}
