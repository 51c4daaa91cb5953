// Power loss: nodes stop at the same instant, and the writes that they had not fsynced are lost, torn or reordered.
//
// Most durability bugs have a window of microseconds, such as between an acknowledgment and the fsync that should have
// preceded it. A power failure at a random time rarely hits one, so most faults wait for a crash point: they strike inside
// a write, fsync or rename (Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014).

import fc from 'fast-check';
import { z } from 'zod';
import type { CrashPoint, PowerFailure } from '../api/cluster.js';
import { type FaultFields, nodesOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { showText } from '../base/escape.js';
import { anySeed, healedBy, nodeList, type NodesFields, seedField, someNodes } from './building-blocks.js';

type PowerLossFields = NodesFields & {
  /** Default: `lost`. */
  readonly unsynced?: PowerFailure['unsynced'] | undefined;
  readonly seed?: number | undefined;
  /** Where the first node to get there loses power, and the others with it. Default: the power fails immediately. */
  readonly crashPoint?: CrashPoint | undefined;
};

const crashPointField = z.object({ call: z.enum(['write', 'fsync', 'rename']), nth: z.int().positive() });

/** Generates one of the values, each in proportion to its weight. */
const weighted = <const T>(...choices: readonly (readonly [value: T, weight: number])[]): fc.Arbitrary<T> =>
  fc.oneof(...choices.map(([value, weight]) => ({ weight, arbitrary: fc.constant(value) })));

const failureOf = ({ unsynced = 'lost', seed = 0 }: PowerLossFields): PowerFailure => ({ unsynced, seed });

/** Cuts power to several nodes at the same instant (to all of them, half of the time). */
export const powerLoss: Fault<PowerLossFields> = {
  kind: 'power-loss',
  summary: 'cuts power, often inside a write, fsync or rename; unsynced writes are lost, torn or reordered',
  needs: ['kill', 'power'],
  optIn: true,
  fields: z.object({
    nodes: nodeList,
    unsynced: z.enum(['lost', 'torn', 'reordered']).optional(),
    seed: seedField.optional(),
    crashPoint: crashPointField.optional(),
  }),
  draw: (nodes) =>
    fc
      .record({
        nodes: fc.oneof(fc.constant([...nodes]), someNodes(nodes)),
        unsynced: weighted(['lost', 2], ['torn', 1], ['reordered', 1]),
        seed: anySeed,
        // The most data is at risk during an fsync.
        call: weighted(['fsync', 9], ['write', 1], ['rename', 1], [undefined, 1]),
        // Small numbers are reached in time, and still land on each step of a commit that makes several calls.
        nth: weighted([1, 8], [2, 4], [3, 3], [4, 1], [5, 1], [8, 1], [13, 1]),
      })
      .map(({ call, nth, ...fields }) => ({ ...fields, ...(call && { crashPoint: { call, nth } }) })),
  describe(fields) {
    const { nodes, unsynced } = fields;
    const list = nodesOf(nodes);
    if (list === undefined) return undefined;
    const outcome = typeof unsynced === 'string' ? ` (unsynced writes ${showText(unsynced, 20)})` : '';
    return `power loss on ${list}${describeCrashPoint(fields)}${outcome}`;
  },
  arm(port, fields, fire) {
    const { nodes, crashPoint } = fields;
    if (!crashPoint) return false;
    const steps = nodes.map((node) => port.setCrashPoint?.(node, crashPoint, failureOf(fields), fire));
    if (!steps.some((step) => step instanceof Promise)) return true;
    // All requests must have completed before `inject` can cancel them. A node that is down may reject its own.
    return Promise.allSettled(steps.map(async (step) => step)).then(() => true);
  },
  inject: (port, fields) =>
    healedBy(port.losePower?.(fields.nodes, failureOf(fields)), () => port.restart(fields.nodes)),
};

/** Returns a phrase such as ` during its 3rd fsync`, or nothing if no crash point was reached. */
function describeCrashPoint({ nodes, crashPoint, triggered }: FaultFields): string {
  const point = crashPointField.safeParse(crashPoint).data;
  if (!point || triggered === false) return '';
  const call = `${ordinal(point.nth)} ${point.call}`;
  return Array.isArray(nodes) && nodes.length > 1
    ? ` during the ${call} of one of them`
    : ` during its ${call}`;
}

function ordinal(number: number): string {
  const isTeen = Math.floor(number / 10) % 10 === 1;
  return `${number}${(!isTeen && ['th', 'st', 'nd', 'rd'][number % 10]) || 'th'}`;
}
