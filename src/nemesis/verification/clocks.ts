// Verifies clock skew by reading the clocks back from inside the nodes.

import type { ClockSetting } from '../../api/cluster.js';
import type { Measured } from '../../api/monitor.js';
import { IndirectEvidence } from './indirect.js';
import {
  allValues,
  type Context,
  type Finding,
  forEach,
  noEffect,
  type Observer,
  withValue,
} from './observer.js';

/** A smaller skew cannot be told from the error of a measurement. */
const RESOLUTION_MS = 0.5;

/** The smallest error after healing that is reported. Reading a clock on a busy machine can be off by less. */
const HEALED_WITHIN_MS = 50;

/** A clock that the fault has set. */
interface SkewedClock {
  setting: ClockSetting;
  setAtMs: number;
  /** The largest reading that agreed with the setting. */
  confirmedMs?: number;
  /** The latest reading that did not. */
  wrongMs?: number;
  /** Whether a reading was impossible because another fault had killed the node. */
  wasDown?: boolean;
  reading?: Measured<void>;
}

const isCorrect = ({ offsetMs, driftPpm }: ClockSetting): boolean => offsetMs === 0 && driftPpm === 0;

/** Observes `setClock`. */
export class ClockObserver implements Observer {
  readonly #context: Context;
  readonly #clocks = new Map<string, SkewedClock>();
  readonly #indirect: IndirectEvidence;

  constructor(context: Context) {
    this.#context = context;
    this.#indirect = new IndirectEvidence(context, 'setClock');
  }

  /** Runs a primitive that sets a clock, and then reads the clock in the background. */
  set(node: string, setting: ClockSetting, primitive: () => Measured<void>): Measured<void> {
    const { fault, nowMs } = this.#context;
    const clock = Object.assign(this.#clocks.get(node) ?? {}, { setting, setAtMs: nowMs() }) as SkewedClock;
    this.#clocks.set(node, clock);
    fault.clocks.add(node);
    if (!isCorrect(setting)) this.#indirect.add([node]);
    return withValue(primitive(), () => {
      clock.reading = this.#read(node, clock);
    });
  }

  #read(node: string, clock: SkewedClock): Measured<void> {
    const { active, monitor, nowMs } = this.#context;
    const { setting, setAtMs } = clock;
    const expectedNow = (): number => setting.offsetMs + (setting.driftPpm * (nowMs() - setAtMs)) / 1e6;
    const expectedMs = expectedNow();
    if (
      Math.abs(expectedMs) < RESOLUTION_MS ||
      1.1 * Math.abs(clock.confirmedMs ?? 0) >= Math.abs(expectedMs)
    )
      return;
    return withValue(monitor.clock(node), (skewMs) => {
      if (skewMs === undefined && active.intended(node) === 'down') clock.wasDown = true;
      if (skewMs === undefined || clock.setting !== setting) return;
      const rounded = Math.round(skewMs * 10) / 10 || 0;
      // A drifting clock kept drifting until the node read it, which was at some point before now.
      const bounds = [expectedMs, expectedNow()];
      const nearestMs = Math.min(Math.max(skewMs, Math.min(...bounds)), Math.max(...bounds));
      if (Math.abs(skewMs - nearestMs) <= Math.abs(nearestMs) / 2) clock.confirmedMs = rounded;
      else clock.wrongMs = rounded;
    });
  }

  beforeHealing(): Measured<unknown> {
    // By now a drifting clock has drifted, and a node that was down may be up.
    const readings = forEach(this.#clocks, ([node, clock]) =>
      withValue(clock.reading, () => this.#read(node, clock)),
    );
    return allValues<unknown>([readings, this.#indirect.beforeHealing()]);
  }

  afterHealing(): Measured<readonly Finding[]> {
    if (this.#clocks.size === 0) return [];
    const findings = forEach(this.#clocks, ([node, { confirmedMs, wrongMs, wasDown }]): Measured<Finding> => {
      if (confirmedMs !== undefined) return this.#afterReset(node, confirmedMs);
      if (wrongMs !== undefined) return noEffect('clock-unchanged', [node], wrongMs);
      // The user's own command can check the clock of a machine whose server is down.
      return wasDown && this.#context.cluster !== 'existing' ? noEffect('already-stopped', [node]) : {};
    });
    return withValue(findings, (all) =>
      all.some(({ measured, none }) => measured ?? none) ? all : [this.#indirect.finding()],
    );
  }

  #afterReset(node: string, skewMs: number): Measured<Finding> {
    const { active, fault, monitor } = this.#context;
    return withValue(monitor.clock(node), (leftMs = 0): Finding => {
      const isSkewed = Math.abs(leftMs) > Math.max(HEALED_WITHIN_MS, Math.abs(skewMs) / 2);
      const isUnhealed = isSkewed && !active.isShared(fault, 'clocks', node);
      return { measured: { skewMs }, ...(isUnhealed && { unhealed: { kind: 'skewed', nodes: [node] } }) };
    });
  }
}
