import { describe, expect, test } from 'vitest';
import { describeCausality } from '../../../reports/model/causality.js';
import type { Plan } from '../../../src/api/plan.js';
import { plainText } from '../../../src/base/sentence.js';
import { builtIn } from '../../../src/cli/builtins.js';
import { defineTarget } from '../../../src/index.js';
import { type Catalog, catalogOf } from '../../../src/run/catalog.js';
import { checkSimulated } from '../../../src/run/check-run.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import type { Explanation } from '../../../src/run/explanation.js';
import { defaultSettings } from '../../../src/run/settings.js';
import { reproduce } from '../../../src/search/campaign/reproduce.js';
import {
  type ExplainOptions,
  explainRun,
  observedFailures,
} from '../../../src/search/causality/explain-run.js';

/** When a node forwards a write. */
type Forwarding = 'immediately' | 'after a random pause' | 'never';

/** A store that sends each write once to every other node, and serves reads locally. */
const storeThat = (passes: Forwarding) =>
  defineTarget({
    name: 'notes',
    claims: ['linearizability'],
    start(host) {
      const values = new Map<unknown, unknown>();
      return {
        receive(from, { type, key, value, msg_id }) {
          if (type !== 'read') values.set(key, value);
          if (type === 'copy') return;
          const forward = (): void => {
            for (const node of host.nodes)
              if (node !== host.id) host.send(node, { type: 'copy', key, value });
          };
          if (type === 'write' && passes === 'immediately') forward();
          if (type === 'write' && passes === 'after a random pause')
            host.after(host.random() * 1_000, forward);
          host.send(from, { type: 'ok', in_reply_to: msg_id, value: values.get(key) ?? null });
        },
      };
    },
  });

/** Client 0 writes x at n1; 600 ms later client 1 reads it at n2. Another client reads y meanwhile. */
function planOf(seed: string, catalog: Catalog): Plan {
  const settings = { ...defaultSettings, target: 'notes', workload: 'register', faults: [], nodes: 3, seed };
  const drawn = drawPlan({ ...settings, timeLimitMs: 1_000, quiescenceMs: 100 }, catalog);
  const other = { node: 'n3', f: 'read', key: 'y', value: null };
  return {
    ...drawn,
    keys: ['x', 'y'],
    network: { ...drawn.network, latency: 'uniform', loss: 0.05, duplication: 0 },
    clients: [
      { operations: [{ atMs: 100, node: 'n1', f: 'write', key: 'x', value: 1 }] },
      { operations: [{ atMs: 700, node: 'n2', f: 'read', key: 'x', value: null }] },
      { operations: Array.from({ length: 40 }, (_, index) => ({ ...other, atMs: index * 20 })) },
    ],
  };
}

/** Explains the first of many seeds whose read of x misses the write. */
async function explainFirst(
  passes: Forwarding,
  options: Partial<ExplainOptions> = {},
): Promise<{ explanation: Explanation; words: string }> {
  const catalog = catalogOf({ ...builtIn, targets: [storeThat(passes)] });
  for (let seed = 0; seed < 500; seed++) {
    const plan = planOf(`${seed}`, catalog);
    const { history, verdict } = await checkSimulated(plan, { claimedOnly: true, catalog });
    const failure = observedFailures(verdict, history).find(({ anomaly }) => anomaly.key === 'x');
    const read = history.operations.find(({ process }) => process === 1);
    if (!failure || read?.output !== null) continue;
    const runner = {
      workers: 1,
      reproduce: (task: Parameters<typeof reproduce>[0]) => reproduce(task, catalog),
    };
    const explanation = await explainRun(
      { plan, history, failure },
      { runner, catalog, forks: 50, budgetMs: 60_000, ...options },
    );
    if (!explanation) throw new Error('The search was stopped too early.');
    const { conclusion, details } = describeCausality(explanation, history);
    return { explanation, words: [conclusion, ...details].map(plainText).join(' ') };
  }
  throw new Error('No seed fails.');
}

describe('explainRun', () => {
  test('names the one message whose loss made a read stale', async () => {
    const { explanation, words: text } = await explainFirst('immediately');
    const [step, ...others] = explanation.steps;
    expect(others).toEqual([]);
    expect(step?.decision).toMatchObject({
      kind: 'message',
      from: 'n1',
      to: 'n2',
      type: 'copy',
      lost: 'dropped',
    });
    expect(step?.at).toBeGreaterThan(100e6);
    expect(step?.at).toBeLessThan(200e6);
    expect(step?.before.failed).toBeLessThan(15);
    expect(step?.after).toEqual({ failed: 50, of: 50 });
    expect(text).toMatch(
      /^The failure became likely at 0\.1\d\d s, when n1 sent copy to n2 \(for client 0’s write x=1\), and the message was lost\. Before that point, \d+ of 50 forks failed the same way by \d\.\d+ s; after it, 50 of 50 did\./,
    );
  });

  test('names the random delay that was too long', async () => {
    const { explanation, words: text } = await explainFirst('after a random pause');
    expect(explanation.steps[0]?.decision).toMatchObject({ kind: 'timer', node: 'n1' });
    expect(text).toMatch(/when n1 chose a random timeout of \d+ ms\./);
  });

  test('reports a failure that needs no luck as likely from the start', async () => {
    const { explanation, words: text } = await explainFirst('never');
    expect(explanation.steps).toEqual([]);
    expect(text).toMatch(
      /^The failure was likely from the start: the plan causes it, not any single event\. 50 of 50 runs with the same operations and faults failed/,
    );
  });

  test('is deterministic', async () => {
    expect((await explainFirst('immediately')).explanation).toEqual(
      (await explainFirst('immediately')).explanation,
    );
  });

  test('returns partial results when it is interrupted', async () => {
    const controller = new AbortController();
    const { explanation, words: text } = await explainFirst('immediately', {
      signal: controller.signal,
      onProgress: (forks) => forks === 12 && controller.abort(),
    });
    expect(explanation.stoppedBy).toBe('interrupt');
    expect(explanation.curve.length).toBeGreaterThan(1);
    expect(text).toMatch(
      /^The failure became likely between 0\.\d+ s and .* The search was interrupted after 12 forks\.$/,
    );
  });
});
