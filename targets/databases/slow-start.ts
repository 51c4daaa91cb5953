import type { TargetDefaults } from 'splitbrain';

/** Defaults for databases whose nodes need ten seconds to start again. With the usual pauses between faults they would never serve. */
export const slowStart = {
  nodes: 3,
  faults: ['partition', 'kill', 'pause'],
  timeLimitMs: 30_000,
  faultIntervalMs: 12_000,
} as const satisfies TargetDefaults;
