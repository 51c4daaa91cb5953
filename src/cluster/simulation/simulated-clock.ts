import type { ClockSetting } from '../../api/cluster.js';
import type { Clock } from '../../api/host.js';
import type { ClockPlan } from '../../api/plan.js';

/** Wall time at which every simulation begins, in milliseconds since 1970: 2026-01-01T00:00:00Z. */
const EPOCH_MS = 1_767_225_600_000;

/** A node's clocks. Monotonic time is exact; wall time has the errors of the plan and of the nemesis. */
export class SimulatedClock implements Clock {
  readonly #nowMs: () => number;
  readonly #initial: ClockPlan;
  #fault: ClockSetting = { offsetMs: 0, driftPpm: 0 };
  #faultSinceMs = 0;

  constructor(nowMs: () => number, initial: ClockPlan) {
    this.#nowMs = nowMs;
    this.#initial = initial;
  }

  set(setting: ClockSetting): void {
    this.#fault = setting;
    this.#faultSinceMs = this.#nowMs();
  }

  wall(): number {
    const now = this.#nowMs();
    const initial = this.#initial.offsetMs + (this.#initial.driftPpm * now) / 1e6;
    const fault = this.#fault.offsetMs + (this.#fault.driftPpm * (now - this.#faultSinceMs)) / 1e6;
    return EPOCH_MS + now + initial + fault;
  }

  monotonic(): number {
    return this.#nowMs();
  }
}
