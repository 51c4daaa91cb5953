import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from '../draw-key.js';
import { mixed } from '../mixed.js';
import { uniqueValue } from '../unique-value.js';
import { numberedKeys } from './numbered-keys.js';

type KafkaOptions = { readonly keys: number; readonly polls: number };

/** Clients send messages to logs, and poll them from an offset. In the end every log is polled to its end. */
export const kafka: Workload<KafkaOptions> = {
  name: 'kafka',
  summary: 'messages sent to logs, which are polled from an offset on (Maelstrom)',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(5).describe('how many logs there are'),
    polls: z.number().min(0).max(1).default(0.5).describe('share of polls among the operations'),
  }),
  operations: ['send', 'poll'],
  guarantees: ['offset-log', 'at-least-once', 'at-most-once'],
  keyNames: numberedKeys,
  final: [{ f: 'poll', each: 'key', untilUnchanged: true }],
  step: ({ client, nodeCount, keys, options }) => {
    const node = client % nodeCount;
    return mixed(
      options.polls,
      fc.subarray([...keys], { minLength: 1 }).map((value) => ({ f: 'poll', node, value })),
      drawKey(keys, 0).map((key) => ({ f: 'send', key, node, value: uniqueValue })),
    );
  },
};
