import type { OperationDraft, Workload } from 'splitbrain';
import { z } from 'zod';
import { keyFrom } from './draw-key.js';
import { drawnBy } from './drawn-by.js';

type TextOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly erasures: number;
};

/**
 * Users edit texts together. A word is typed in one go, at the end or between others: `at` is the share of words before
 * it. Each user always uses the same node.
 */
export const text: Workload<TextOptions> = {
  name: 'text',
  summary: 'texts into which several users type words, and from which they erase some',
  options: z.strictObject({
    keys: z.int().min(1).max(100).default(5).describe('number of texts'),
    reads: z.number().min(0).max(1).default(0.3).describe('share of reads among the operations'),
    erasures: z.number().min(0).max(1).default(0.2).describe('share of operations that erase a word'),
  }),
  operations: ['read', 'type', 'erase', 'inspect'],
  guarantees: ['convergence', 'liveness', 'intention-preservation'],
  step({ client, nodeCount, keys, options }) {
    const [reads, erasures] = [Math.round(options.reads * 1000), Math.round(options.erasures * 1000)];
    const typing = Math.round(Math.max(0, 1 - options.reads - options.erasures) * 1000);
    const drawnKey = keyFrom(keys, 0);
    const node = client % nodeCount;
    return drawnBy((random): OperationDraft => {
      const kind = random.nextInt(0, reads + erasures + typing - 1);
      const key = drawnKey(random);
      // Most users write on where the text ends.
      const at = kind < reads || random.nextInt(0, 2) < 2 ? 1 : random.nextInt(0, 100) / 100;
      // Every seed has had this draw since operations were records of fast-check.
      random.nextInt(0, 1);
      if (kind < reads) return { f: 'read', key, node };
      if (kind < reads + erasures) return { f: 'erase', key, node, value: { at } };
      return { f: 'type', key, node, value: (unique) => ({ text: `w${unique} `, at }) };
    });
  },
};
