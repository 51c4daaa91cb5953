// Observes the random draws of a simulation: when each one is made, and what a given one decides.

import type { Body } from '../../api/message.js';
import type { Plan } from '../../api/plan.js';
import { lowerBound } from '../../base/binary-search.js';
import { type DrawsOf, stream } from '../../base/random.js';
import { type SimulatedEvent, Trace } from '../../cluster/simulation/events.js';
import { type Loss, MessageTrace, type WantedMessages } from '../../cluster/simulation/message-trace.js';
import { paceOf } from '../../cluster/simulation/network.js';
import type { Decision } from '../../run/explanation.js';

/** Returns the random streams of a seed, and reports each draw to a callback. */
function observedDraws(seed: string, onDraw: (draw: Omit<Draw, 'at'>) => void): DrawsOf {
  return (label) => {
    const random = stream(seed, label);
    return {
      unit(decides) {
        const value = random.unit();
        onDraw({ label, decides, value });
        return value;
      },
    };
  };
}

/** A trace that records the time of each random draw. */
export class DrawLog extends Trace {
  /** Virtual time of each draw, in nanoseconds. */
  readonly #times: number[] = [];
  #now = 0;

  /** Returns the random streams of the run. */
  drawsOf(seed: string): DrawsOf {
    return observedDraws(seed, () => this.#times.push(this.#now));
  }

  override add({ at }: SimulatedEvent): void {
    this.#now = at;
  }

  /** Returns the time of a draw in nanoseconds, or that of the last draw if the number is out of range. */
  timeOf(draw: number): number {
    return this.#times[Math.min(draw, this.#times.length - 1)] ?? 0;
  }

  /** Returns the number of draws made before a time. */
  drawsBefore(ns: number): number {
    return lowerBound(this.#times, ns);
  }
}

type MessageDecision = Extract<Decision, { kind: 'message' }>;

/** The watched draw. */
interface Draw {
  /** Name of its stream, such as `network/n1→n2`. */
  readonly label: string;
  readonly decides: string | undefined;
  readonly at: number;
  readonly value: number;
}

/**
 * Determines what one draw of a run decides. It is a message trace, because the effect of a draw shows in the next
 * event that is scheduled.
 */
export class DrawObserver extends MessageTrace {
  readonly #draw: number;
  readonly #plan: Pick<Plan, 'seed' | 'network'>;
  #drawn = 0;
  #now = 0;
  #watched: Draw | undefined;
  /** True from the draw until it causes an event to be scheduled. */
  #isWaiting = false;
  #lastPlanned: SimulatedEvent | undefined;
  #event: SimulatedEvent | undefined;
  #outcome: Pick<MessageDecision, 'arrivedAt' | 'lost'> & {
    readonly lostOnSend?: readonly [string, string, string];
  } = {};

  /**
   * @param draw the number of the draw, from 0
   * @param wanted the operations whose messages should be identified
   */
  constructor(draw: number, plan: Pick<Plan, 'seed' | 'network'>, wanted: WantedMessages) {
    super(wanted);
    this.#plan = plan;
    this.#draw = draw;
  }

  /** The random streams of the run. */
  readonly drawsOf: DrawsOf = (label) => observedDraws(this.#plan.seed, (draw) => this.#observe(draw))(label);

  #observe(draw: Omit<Draw, 'at'>): void {
    if (this.#drawn++ !== this.#draw) return;
    this.#watched = { ...draw, at: this.#now };
    // Duplication is decided after the message has been scheduled.
    if (draw.decides === 'duplication') this.#event = this.#lastPlanned;
    else this.#isWaiting = true;
  }

  override scheduled(event: SimulatedEvent, now: number): void {
    super.scheduled(event, now);
    this.#lastPlanned = event;
    if (!this.#isWaiting) return;
    this.#isWaiting = false;
    this.#event = event;
  }

  override happened(event: SimulatedEvent): void {
    super.happened(event);
    this.#now = event.at;
    this.#isWaiting = false;
    if (event === this.#event) this.#outcome = { arrivedAt: event.at };
  }

  override lost(event: SimulatedEvent, why: Loss): void {
    super.lost(event, why);
    if (event === this.#event) this.#outcome = { ...this.#outcome, lost: why };
  }

  override lostOnSend(from: string, to: string, body: Body, now: number, why: Loss): void {
    super.lostOnSend(from, to, body, now, why);
    if (!this.#isWaiting) return;
    this.#isWaiting = false;
    this.#outcome = { lost: why, lostOnSend: [from, to, body.type] };
  }

  override held(event: SimulatedEvent): void {
    super.held(event);
    if (event === this.#event) this.#outcome = {};
  }

  override moved(event: SimulatedEvent, later: SimulatedEvent): void {
    super.moved(event, later);
    // A draw may also decide when a clogged link delivers a message.
    if (event !== this.#event && !this.#isWaiting) return;
    this.#isWaiting = false;
    this.#event = later;
  }

  /** What the draw decided; undefined if the run has no such draw. Valid after the run has finished. */
  get decision(): Decision | undefined {
    if (!this.#watched) return undefined;
    const { label, at, decides, value } = this.#watched;
    const node = label.split('/')[1] as string;
    const { group, at: plannedFor, type } = this.#event ?? {};
    const tookNs = (plannedFor ?? at) - at;
    if (label.startsWith('disk/'))
      return decides === 'sync' ? { kind: 'sync', node, tookNs } : { kind: 'disk', node };
    if (label.startsWith('node/'))
      return group?.kind === 'timer' ? { kind: 'timer', node, tookNs } : { kind: 'choice', node };
    if (label.startsWith('pace/')) {
      const [from = '', to = ''] = node.split('→');
      return { kind: 'pace', from, to, factor: paceOf(value) };
    }
    const { lostOnSend, ...outcome } = this.#outcome;
    if (!group && !lostOnSend) return undefined;
    const [from = group?.from ?? '', to = group?.to ?? '', sent = type ?? ''] = lostOnSend ?? [];
    const traced = this.messages.find(
      (message) =>
        message.sentAt === at && message.from === from && message.to === to && message.type === sent,
    );
    return {
      kind: 'message',
      message: lostOnSend ? 'message' : (group?.kind as MessageDecision['message']),
      from,
      to,
      type: sent,
      ...(traced?.operation !== undefined && { operation: traced.operation }),
      ...outcome,
      ...(decides === 'duplication' && { again: value < this.#plan.network.duplication }),
    };
  }
}
