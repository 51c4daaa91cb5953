import fc from 'fast-check';
import { z } from 'zod';
import type { ClockSetting, FaultPort } from '../api/cluster.js';
import { nodesOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { showName } from '../base/escape.js';
import { formatDuration } from '../base/format.js';
import { someNodes } from './some-nodes.js';

/** Maximum number of clocks that are listed. */
const SHOWN_CLOCKS = 8;

type ClockFields = {
  readonly nodes: readonly string[];
} & (
  | { readonly shape: 'jump'; readonly offsetMs: number }
  | { readonly shape: 'drift'; readonly driftPpm: number }
  | { readonly shape: 'strobe'; readonly offsetMs: number; readonly periodMs: number }
);

const RIGHT: ClockSetting = { offsetMs: 0, driftPpm: 0 };

/**
 * The sizes that matter differ by orders of magnitude: shorter than a message, shorter than an operation, seconds, an
 * hour.
 */
const offset = fc
  .record({
    size: fc.oneof(
      fc.integer({ min: 1, max: 20 }),
      fc.integer({ min: 20, max: 500 }),
      fc.integer({ min: 500, max: 10_000 }),
      fc.constant(3_600_000),
    ),
    ahead: fc.boolean(),
  })
  .map(({ size, ahead }) => (ahead ? size : -size));

/** Sets the clocks of all these nodes; synchronous if the port is. */
function setAll(port: FaultPort, nodes: readonly string[], setting: ClockSetting): void | Promise<void> {
  const settings = nodes.map((node) => port.setClock(node, setting)).filter((result) => result !== undefined);
  return settings.length > 0 ? Promise.all(settings).then(() => {}) : undefined;
}

/** Switches the clocks between right and wrong every `periodMs`, until the returned function is called. */
function strobe(
  port: FaultPort,
  nodes: readonly string[],
  offsetMs: number,
  periodMs: number,
): () => void | Promise<void> {
  let wrong = true;
  let pending: void | Promise<void> = setAll(port, nodes, { offsetMs, driftPpm: 0 });
  let callOff = port.after(periodMs, function toggle() {
    wrong = !wrong;
    const next = () => setAll(port, nodes, wrong ? { offsetMs, driftPpm: 0 } : RIGHT);
    pending = pending ? pending.then(next) : next();
    callOff = port.after(periodMs, toggle);
  });
  return () => {
    callOff();
    return pending ? pending.then(() => setAll(port, nodes, RIGHT)) : setAll(port, nodes, RIGHT);
  };
}

/**
 * Wall clocks go wrong: they `jump` by an offset, `drift` at a rate, or `strobe` between right and wrong. Monotonic
 * clocks stay right. When the fault ends the wall clocks are set right, which is one more jump.
 */
export const clock: Fault<ClockFields> = {
  kind: 'clock',
  summary: 'makes wall clocks wrong: jump, drift, strobe',
  needs: ['clock'],
  fields: z.discriminatedUnion('shape', [
    z.object({ nodes: z.array(z.string()), shape: z.literal('jump'), offsetMs: z.number() }),
    z.object({ nodes: z.array(z.string()), shape: z.literal('drift'), driftPpm: z.number() }),
    z.object({
      nodes: z.array(z.string()),
      shape: z.literal('strobe'),
      offsetMs: z.number(),
      periodMs: z.number().positive(),
    }),
  ]),
  draw: (nodes) =>
    fc.oneof(
      fc.record({ nodes: someNodes(nodes), shape: fc.constant('jump' as const), offsetMs: offset }),
      fc.record({
        nodes: someNodes(nodes),
        shape: fc.constant('drift' as const),
        driftPpm: fc.integer({ min: -200_000, max: 200_000 }),
      }),
      fc.record({
        nodes: someNodes(nodes),
        shape: fc.constant('strobe' as const),
        offsetMs: offset,
        periodMs: fc.integer({ min: 200, max: 600 }),
      }),
    ),
  describe({ nodes, shape, offsetMs, driftPpm, periodMs, offsetsMs }) {
    const whose = nodesOf(nodes);
    if (whose === undefined) return undefined;
    if (typeof offsetsMs === 'object' && offsetsMs !== null) {
      const jumps = Object.entries(offsetsMs).slice(0, SHOWN_CLOCKS);
      const words = jumps.map(([node, ms]) => `${showName(node)} ${direction(Number(ms))}`);
      return `clocks jump: ${words.join(', ')}`;
    }
    if (shape === 'jump' && typeof offsetMs === 'number')
      return `clock of ${whose} jumps to ${direction(offsetMs)}`;
    if (shape === 'drift' && typeof driftPpm === 'number') {
      const share = Number((Math.abs(driftPpm) / 10_000).toPrecision(3));
      return `clock of ${whose} runs ${share} % ${driftPpm < 0 ? 'slow' : 'fast'}`;
    }
    if (shape === 'strobe' && typeof offsetMs === 'number') {
      const period = typeof periodMs === 'number' ? `, every ${formatDuration(periodMs * 1e6)}` : '';
      return `clock of ${whose} is ${direction(offsetMs)} on and off${period}`;
    }
    return undefined;
  },
  inject(port, fields) {
    const { nodes } = fields;
    if (fields.shape === 'strobe') return strobe(port, nodes, fields.offsetMs, fields.periodMs);
    const setting =
      fields.shape === 'jump'
        ? { offsetMs: fields.offsetMs, driftPpm: 0 }
        : { offsetMs: 0, driftPpm: fields.driftPpm };
    const set = setAll(port, nodes, setting);
    const heal = () => setAll(port, nodes, RIGHT);
    return set ? set.then(() => heal) : heal;
  },
};

/** Describes an offset of a clock: `500 ms ahead`. */
function direction(offsetMs: number): string {
  return `${formatDuration(Math.abs(offsetMs) * 1e6)} ${offsetMs < 0 ? 'behind' : 'ahead'}`;
}
