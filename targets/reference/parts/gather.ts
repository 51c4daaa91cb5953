import { type Body, type Host, SequenceMap, type Timer } from 'splitbrain/replica';

/** A request without its message id. Frequent ones have the field already, because adding it would change their shape. */
interface Unsent extends Body {
  msg_id?: number | undefined;
}

/** A replica's answer to a broadcast. */
export interface Answer {
  readonly from: string;
  /** The node whose place the one that answers has taken: itself, unless it stands in for another one. */
  readonly owner: string;
  readonly body: Body;
}

/** The replicas that are asked, and the number of answers that are needed. */
export interface Asked {
  readonly nodes: readonly string[];
  readonly need: number;
  /** Groups of nodes, each of which must give `need` answers; absent if it does not matter who answers. */
  readonly groups?: readonly (readonly string[])[];
  /** Nodes that are asked in the place of those that do not answer, and told for whom (`for`). */
  readonly standIns?: readonly string[];
  /** Returns whether a response counts only when the time limit has passed without enough better ones. */
  readonly isLastResort?: (answer: Answer) => boolean;
  /** Called after the time limit with all nodes that have not answered, also if enough others have. */
  readonly onSilent?: (nodes: readonly string[]) => void;
}

/** Returns the number of replicas for which answers have come. A replica and its stand-in are one. */
export const ownersIn = (answers: readonly Answer[]): number =>
  new Set(answers.map(({ owner }) => owner)).size;

/** Returns whether enough replicas have answered. */
export function isEnough({ need, groups, standIns }: Asked, answers: readonly Answer[]): boolean {
  if (!groups) return (standIns ? ownersIn(answers) : answers.length) >= need;
  return groups.every((group) => answers.filter(({ from }) => group.includes(from)).length >= need);
}

function hasAnswered(answers: readonly Answer[], node: string): boolean {
  for (const { from } of answers) if (from === node) return true;
  return false;
}

/** Returns the nodes that have not answered. */
export const silentOf = ({ nodes }: Asked, answers: readonly Answer[]): readonly string[] =>
  nodes.filter((node) => !hasAnswered(answers, node));

interface Round {
  body: Unsent;
  asked: Asked;
  /** Returns the replicas to ask if the members change meanwhile; the round then begins anew. */
  readonly anew: () => Asked;
  readonly answers: Answer[];
  /** The nodes that stand in for others, by those; undefined as long as none does. */
  instead: Map<string, string> | undefined;
  readonly timeout: Timer;
  resend: Timer | undefined;
  /** Undefined once it was called. */
  done: ((answers: readonly Answer[] | undefined) => void) | undefined;
}

/** Maximum number of message ids in one life of a node. Multiplied by the incarnation, it stays exact in a double. */
const IDS_PER_LIFE = 2 ** 32;

/** Number of times that an unanswered request is sent within a phase, because messages get lost. */
const SENDINGS = 4;

/** Sends a request to several replicas and waits for enough answers. */
export class Gather {
  readonly #host: Host;
  /** Open rounds by their number in this life. */
  readonly #rounds = new SequenceMap<Round>();
  readonly #firstId: number;

  /**
   * @param incarnation a number that no other life of this node has. Message ids are counted from there, so that a
   *   late answer to an earlier life is never taken for an answer to this one
   */
  constructor(host: Host, incarnation: number) {
    this.#host = host;
    this.#firstId = incarnation * IDS_PER_LIFE;
  }

  /**
   * Sends `body` to each of `nodes`; the object must be made for this call, because it is completed in place. `done`
   * gets the first answers that suffice, or undefined if there are fewer after `timeoutMs`.
   * @param anew returns the nodes to ask instead, and the number of answers needed, if the members change before that
   */
  ask(
    asked: Asked,
    body: Unsent,
    timeoutMs: number,
    anew: () => Asked,
    done: (answers: readonly Answer[] | undefined) => void,
  ): void {
    if (asked.need <= 0) {
      done([]);
      return;
    }
    const id = this.#rounds.next;
    body.msg_id = this.#firstId + id;
    const timeout = this.#host.after(timeoutMs, () => this.#end(id));
    const round: Round = {
      body,
      asked,
      anew,
      answers: [],
      instead: undefined,
      timeout,
      resend: undefined,
      done,
    };
    this.#rounds.add(round);
    this.#send(round);
    this.#resendLater(round, timeoutMs / SENDINGS, SENDINGS - 1);
  }

  #resendLater(round: Round, pauseMs: number, times: number): void {
    round.resend = this.#host.after(pauseMs, () => {
      this.#send(round);
      this.#sendInstead(round);
      if (times > 1) this.#resendLater(round, pauseMs, times - 1);
    });
  }

  /** Processes an answer. It is ignored if it is late, repeated, of an older epoch, or answers no known request. */
  answer(from: string, body: Body): void {
    const id = (body.in_reply_to ?? 0) - this.#firstId;
    const round = this.#rounds.get(id);
    if (!round || body['epoch'] !== round.body['epoch']) return;
    if (hasAnswered(round.answers, from)) return;
    const { for: owner = from } = body as { readonly for?: string };
    round.answers.push({ from, owner, body });
    const { isLastResort } = round.asked;
    const counted = isLastResort ? round.answers.filter((answer) => !isLastResort(answer)) : round.answers;
    if (round.done && isEnough(round.asked, counted)) {
      const { done } = round;
      round.done = undefined;
      round.resend?.cancel();
      // Whoever wants to know who was silent waits for the others.
      if (round.asked.onSilent && silentOf(round.asked, round.answers).length > 0) done([...round.answers]);
      else {
        this.#forget(id, round);
        done(round.answers);
      }
    } else if (!round.done && silentOf(round.asked, round.answers).length === 0) this.#forget(id, round);
  }

  /** Starts all open rounds again, because the members have changed: answers of an older epoch do not count. */
  beginAnew(epoch: number): void {
    const open = this.#rounds.entries();
    if (open.length > 0) this.#host.probe?.('the members change during an operation');
    for (const [, round] of open) {
      if (!round.done) continue;
      round.body = { ...round.body, epoch };
      round.asked = round.anew();
      round.answers.length = 0;
      round.instead = undefined;
      this.#send(round);
    }
  }

  #send({ asked, answers, body }: Round): void {
    for (const node of asked.nodes) {
      if (!hasAnswered(answers, node)) this.#host.send(node, body);
    }
  }

  #sendInstead(round: Round): void {
    const { asked, answers, body } = round;
    const { standIns } = asked;
    if (!standIns) return;
    const instead = (round.instead ??= new Map<string, string>());
    for (const node of silentOf(asked, answers)) {
      const standIn = instead.get(node) ?? standIns[instead.size];
      if (standIn === undefined) continue;
      instead.set(node, standIn);
      if (hasAnswered(answers, standIn)) continue;
      this.#host.probe?.('another node stands in for a replica');
      this.#host.send(standIn, { ...body, for: node });
    }
  }

  #forget(id: number, { timeout, resend }: Round): void {
    timeout.cancel();
    resend?.cancel();
    this.#rounds.delete(id);
  }

  /** Ends a round for which time is up. */
  #end(id: number): void {
    const round = this.#rounds.get(id);
    if (!round) return;
    this.#forget(id, round);
    round.done?.(isEnough(round.asked, round.answers) ? round.answers : undefined);
    round.asked.onSilent?.(silentOf(round.asked, round.answers));
  }
}
