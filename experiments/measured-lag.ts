import type { Experiment } from 'splitbrain';
import { read, readAll, type Script, skewed, write } from '../src/api/script.js';
import { follower, lagging } from './replication-lag.js';

/** A follower is cut off before a write, and a client reads there much later. */
const cutOff: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(700, 'n1', 'y', 3), write(1_100, 'n1', 'x', 2)],
    [read(2_000, 'n3', 'x'), read(2_100, 'n3', 'x'), readAll(3_400, 'n3', ['x', 'y'])],
  ],
  faults: follower,
  untilMs: 4_000,
};

const tooStale = { guarantee: 'bounded-staleness', kinds: ['too-stale-read'] } as const;

/** Experiments LA9: replicas measure how far they lag, and clients avoid those that lag too far. */
export const measuredLagExperiments: readonly Experiment[] = [
  {
    ...lagging,
    id: 'LA9',
    design:
      'replicas that lag more than 300 ms are not read; their lag is that of what they show behind what they received',
    description: 'A replica that is cut off receives nothing, so it says 0, and is read long after.',
    options: { reads: 'fresh', lag: 'received', maxLagMs: 300 },
    shows: tooStale,
    maxStaleMs: 350,
    never: ['durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: cutOff,
    campaign: { seeds: 200 },
  },
  {
    ...lagging,
    id: 'LA9-heartbeat',
    design: 'their lag is the time on their own clock since the leader stamped what they show',
    description:
      'The stamps grow old, and the client goes to another replica. No clock is wrong by more than 25 ms, and no read is older than 300 ms and the two clocks’ errors.',
    options: { reads: 'fresh', lag: 'heartbeats', maxLagMs: 300 },
    maxStaleMs: 350,
    never: ['bounded-staleness', 'durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: { ...cutOff, faults: [...cutOff.faults, skewed(900, 3_000, ['n3'], -25)] },
    campaign: {
      seeds: 200,
      settings: { faults: ['partition', 'pause', 'kill', 'clog', 'slow-link', 'slow-node'] },
    },
  },
  {
    ...lagging,
    id: 'LA9-clock',
    design: 'their lag is the time on their own clock since the leader stamped what they show',
    description: 'The follower’s clock is behind by 5 s, so the stamps look as if they were new.',
    options: { reads: 'fresh', lag: 'heartbeats', maxLagMs: 300 },
    shows: tooStale,
    maxStaleMs: 350,
    never: ['durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: { ...cutOff, faults: [...cutOff.faults, skewed(900, 3_000, ['n3'], -5_000)] },
    campaign: { seeds: 200, settings: { faults: ['partition', 'clock'] } },
  },
  {
    ...lagging,
    id: 'LA9-echo',
    design:
      'their lag is the time since they said the time of their own clock that the leader sends back once it knows that it still leads',
    description: 'Only one clock is asked, and none is compared with another: no read is older than 300 ms.',
    options: { reads: 'fresh', lag: 'echoes', maxLagMs: 300 },
    maxStaleMs: 300,
    never: ['bounded-staleness', 'durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: { ...cutOff, faults: [...cutOff.faults, skewed(900, 3_000, ['n3'], -5_000)] },
    campaign: { seeds: 200 },
  },
];
