import type { Body } from '../../api/message.js';
import type { Plan } from '../../api/plan.js';
import { type DrawsOf, stream } from '../../base/random.js';
import { type Loss, MessageTrace, type WantedMessages } from '../../cluster/simulation/message-trace.js';
import { paceOf } from '../../cluster/simulation/network.js';
import type { SimulatedEvent } from '../../cluster/simulation/simulated-event.js';
import type { Decision } from '../../run/explanation.js';

type MessageDecision = Extract<Decision, { kind: 'message' }>;

/** The draw that is watched, from when it is made. */
interface Seen {
  /** Name of its stream, such as `network/n1→n2`. */
  readonly label: string;
  readonly decides: string | undefined;
  readonly at: number;
  readonly value: number;
}

/**
 * Watches what one draw of a run decides. It is the run's trace of messages, because what a draw decides shows in the event
 * that is planned next.
 */
export class DrawWitness extends MessageTrace {
  readonly #draw: number;
  readonly #plan: Pick<Plan, 'seed' | 'network'>;
  #drawn = 0;
  #now = 0;
  #seen: Seen | undefined;
  /** True from the draw until something was planned because of it. */
  #isWaiting = false;
  #lastPlanned: SimulatedEvent | undefined;
  #event: SimulatedEvent | undefined;
  #fate: Pick<MessageDecision, 'arrivedAt' | 'lost'> & {
    readonly lostAtOnce?: readonly [string, string, string];
  } = {};

  /**
   * @param draw number of the draw, from 0
   * @param wanted operations whose messages can be recognized
   */
  constructor(draw: number, plan: Pick<Plan, 'seed' | 'network'>, wanted: WantedMessages) {
    super(wanted);
    this.#plan = plan;
    this.#draw = draw;
  }

  /** The draws of the run. */
  readonly drawsOf: DrawsOf = (label) => {
    const { unit } = stream(this.#plan.seed, label);
    return {
      unit: (decides) => {
        const value = unit();
        if (this.#drawn++ === this.#draw) this.#watch({ label, decides, at: this.#now, value });
        return value;
      },
    };
  };

  #watch(seen: Seen): void {
    this.#seen = seen;
    // Whether a message is doubled is decided after it was sent.
    if (seen.decides === 'duplication') this.#event = this.#lastPlanned;
    else this.#isWaiting = true;
  }

  override planned(event: SimulatedEvent, now: number): void {
    super.planned(event, now);
    this.#lastPlanned = event;
    if (!this.#isWaiting) return;
    this.#isWaiting = false;
    this.#event = event;
  }

  override happened(event: SimulatedEvent): void {
    super.happened(event);
    this.#now = event.at;
    this.#isWaiting = false;
    if (event === this.#event) this.#fate = { arrivedAt: event.at };
  }

  override lost(event: SimulatedEvent, why: Loss): void {
    super.lost(event, why);
    if (event === this.#event) this.#fate = { ...this.#fate, lost: why };
  }

  override lostAtOnce(from: string, to: string, body: Body, now: number, why: Loss): void {
    super.lostAtOnce(from, to, body, now, why);
    if (!this.#isWaiting) return;
    this.#isWaiting = false;
    this.#fate = { lost: why, lostAtOnce: [from, to, body.type] };
  }

  override held(event: SimulatedEvent): void {
    super.held(event);
    if (event === this.#event) this.#fate = {};
  }

  override moved(event: SimulatedEvent, later: SimulatedEvent): void {
    super.moved(event, later);
    // A draw may also decide when a message arrives that a link held back.
    if (event !== this.#event && !this.#isWaiting) return;
    this.#isWaiting = false;
    this.#event = later;
  }

  /** Returns what the draw decided, once the run has ended; undefined if the run has no such draw. */
  get decision(): Decision | undefined {
    if (!this.#seen) return undefined;
    const { label, at, decides, value } = this.#seen;
    const node = label.split('/')[1] as string;
    const { group, at: plannedFor, type } = this.#event ?? {};
    const tookNs = (plannedFor ?? at) - at;
    if (label.startsWith('disk/'))
      return decides === 'sync' ? { kind: 'sync', node, tookNs } : { kind: 'disk', node };
    if (label.startsWith('node/'))
      return group?.kind === 'timer' ? { kind: 'timer', node, tookNs } : { kind: 'choice', node };
    if (label.startsWith('pace/')) {
      const [one = '', other = ''] = node.split('→');
      return { kind: 'pace', from: one, to: other, factor: paceOf(value) };
    }
    const { lostAtOnce, ...fate } = this.#fate;
    if (!group && !lostAtOnce) return undefined;
    const [from = group?.from ?? '', to = group?.place ?? '', sent = type ?? ''] = lostAtOnce ?? [];
    const traced = this.messages.find(
      (message) =>
        message.sentAt === at && message.from === from && message.to === to && message.type === sent,
    );
    return {
      kind: 'message',
      message: lostAtOnce ? 'message' : (group?.kind as MessageDecision['message']),
      from,
      to,
      type: sent,
      ...(traced?.operation !== undefined && { operation: traced.operation }),
      ...fate,
      ...(decides === 'duplication' && { again: value < this.#plan.network.duplication }),
    };
  }
}
