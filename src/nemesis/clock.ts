// Clock skew: wall clocks that jump, drift or strobe.

import fc, { type Arbitrary } from 'fast-check';
import { z } from 'zod';
import type { ClockSetting, FaultPort } from '../api/cluster.js';
import { nodesOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { showName } from '../base/escape.js';
import { formatDuration } from '../base/format.js';
import { andThen, healedBy, nodeList, type NodesFields, someNodes } from './building-blocks.js';

/** Maximum number of clocks that a description lists. */
const SHOWN_CLOCKS = 8;

type ClockFields = NodesFields &
  (
    | { readonly shape: 'jump'; readonly offsetMs: number }
    | { readonly shape: 'drift'; readonly driftPpm: number }
    | { readonly shape: 'strobe'; readonly offsetMs: number; readonly periodMs: number }
  );

const CORRECT: ClockSetting = { offsetMs: 0, driftPpm: 0 };

/** The fastest drift: 20%. */
const MAX_DRIFT_PPM = 200_000;

const eitherSign = (magnitude: Arbitrary<number>): Arbitrary<number> =>
  fc.record({ size: magnitude, ahead: fc.boolean() }).map(({ size, ahead }) => (ahead ? size : -size));

/** Offsets on the scales that matter: below a message delay, below an operation's latency, seconds, and an hour. */
const anyOffset = eitherSign(
  fc.oneof(
    fc.integer({ min: 1, max: 20 }),
    fc.integer({ min: 20, max: 500 }),
    fc.integer({ min: 500, max: 10_000 }),
    fc.constant(3_600_000),
  ),
);

const anyDrift = fc.integer({ min: -MAX_DRIFT_PPM, max: MAX_DRIFT_PPM });

/** Returns values from a tenth of a limit up to it. Most are the limit itself, where a system is most at risk. */
function upTo(limit: number): Arbitrary<number> {
  const fraction = fc.integer({ min: 10, max: 100 }).map((percent) => Math.ceil((limit * percent) / 100));
  const size = fc.oneof({ weight: 4, arbitrary: fc.constant(limit) }, { weight: 1, arbitrary: fraction });
  return eitherSign(size.map((value) => Math.min(value, limit)));
}

function drawFields(nodes: readonly string[], maxSkew: ClockSetting | undefined): Arbitrary<ClockFields> {
  const offsetMs = maxSkew ? upTo(maxSkew.offsetMs) : anyOffset;
  const driftPpm = maxSkew ? upTo(Math.min(maxSkew.driftPpm, MAX_DRIFT_PPM)) : anyDrift;
  const periodMs = fc.integer({ min: 200, max: 600 });
  // A bound is about clocks that disagree, so one node keeps the true time.
  const skewed = maxSkew
    ? fc.shuffledSubarray([...nodes], { minLength: 1, maxLength: Math.max(1, nodes.length - 1) })
    : someNodes(nodes);
  const jumps = fc.record({ nodes: skewed, shape: fc.constant('jump' as const), offsetMs });
  const drifts = fc.record({ nodes: skewed, shape: fc.constant('drift' as const), driftPpm });
  const strobes = fc.record({
    nodes: skewed,
    shape: fc.constant('strobe' as const),
    offsetMs,
    periodMs,
  });
  if (!maxSkew) return fc.oneof(jumps, drifts, strobes);
  // Even a short run should reach the bound, which a drift never does.
  return fc.oneof(
    { weight: 7, arbitrary: jumps },
    { weight: maxSkew.driftPpm === 0 ? 0 : 1, arbitrary: drifts },
    { weight: 2, arbitrary: strobes },
  );
}

/** Sets the clocks of these nodes, synchronously if the port is synchronous. */
function setAll(port: FaultPort, nodes: readonly string[], setting: ClockSetting): void | Promise<void> {
  const settings = nodes.map((node) => port.setClock(node, setting)).filter((result) => result !== undefined);
  return settings.length > 0 ? Promise.all(settings).then(() => {}) : undefined;
}

/** Toggles the clocks between correct and skewed every `periodMs`, until the returned function is called. */
function strobe(
  port: FaultPort,
  nodes: readonly string[],
  offsetMs: number,
  periodMs: number,
): () => void | Promise<void> {
  let isSkewed = true;
  let pending: void | Promise<void> = setAll(port, nodes, { offsetMs, driftPpm: 0 });
  let cancel = port.after(periodMs, function toggle() {
    isSkewed = !isSkewed;
    const next = () => setAll(port, nodes, isSkewed ? { offsetMs, driftPpm: 0 } : CORRECT);
    pending = andThen(pending, next);
    cancel = port.after(periodMs, toggle);
  });
  return () => {
    cancel();
    return andThen(pending, () => setAll(port, nodes, CORRECT));
  };
}

/**
 * Skews wall clocks, which `jump` by an offset, `drift` at a rate, or `strobe` between correct and skewed. Monotonic
 * clocks are unaffected. Healing resets the clocks, which is another jump.
 */
export const clock: Fault<ClockFields> = {
  kind: 'clock',
  summary: 'skews wall clocks: jump, drift, strobe',
  needs: ['clock'],
  fields: z.discriminatedUnion('shape', [
    z.object({ nodes: nodeList, shape: z.literal('jump'), offsetMs: z.number() }),
    z.object({ nodes: nodeList, shape: z.literal('drift'), driftPpm: z.number() }),
    z.object({
      nodes: nodeList,
      shape: z.literal('strobe'),
      offsetMs: z.number(),
      periodMs: z.number().positive(),
    }),
  ]),
  draw: (nodes, _quorum, _regions, maxSkew) => drawFields(nodes, maxSkew),
  describe({ nodes, shape, offsetMs, driftPpm, periodMs, offsetsMs }) {
    const list = nodesOf(nodes);
    if (list === undefined) return undefined;
    if (typeof offsetsMs === 'object' && offsetsMs !== null) {
      const jumps = Object.entries(offsetsMs).slice(0, SHOWN_CLOCKS);
      const labels = jumps.map(([node, ms]) => `${showName(node)} ${formatOffset(Number(ms))}`);
      return `clocks jump: ${labels.join(', ')}`;
    }
    if (shape === 'jump' && typeof offsetMs === 'number')
      return `clock of ${list} jumps to ${formatOffset(offsetMs)}`;
    if (shape === 'drift' && typeof driftPpm === 'number') {
      const percent = Number((Math.abs(driftPpm) / 10_000).toPrecision(3));
      return `clock of ${list} runs ${percent}% ${driftPpm < 0 ? 'slow' : 'fast'}`;
    }
    if (shape === 'strobe' && typeof offsetMs === 'number') {
      const period = typeof periodMs === 'number' ? `, every ${formatDuration(periodMs * 1e6)}` : '';
      return `clock of ${list} is ${formatOffset(offsetMs)} on and off${period}`;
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
    return healedBy(setAll(port, nodes, setting), () => setAll(port, nodes, CORRECT));
  },
};

/** Formats a clock offset as `500 ms ahead`. */
function formatOffset(offsetMs: number): string {
  return `${formatDuration(Math.abs(offsetMs) * 1e6)} ${offsetMs < 0 ? 'behind' : 'ahead'}`;
}
