import { describe, expect, test } from 'vitest';
import { changesByKey, selectMessages } from '../../../../reports/diagram/scene.js';
import { html } from '../../../../reports/html/base/markup.js';
import { drawAnomaly } from '../../../../reports/html/diagram/space-time.js';
import type { Anomaly } from '../../../../src/api/anomaly.js';
import type { TracedMessage } from '../../../../src/cluster/simulation/message-trace.js';
import { makeHistory, r, w } from '../../../check/make-history.js';
import { hostileStrings } from '../../hostile-strings.js';

const history = makeHistory(w(1, 'x', 9, 100, 200), r(2, 'x', null, 300, 400));
const { operations } = history;
const [write = 0, read = 0] = operations.map(({ index }) => index);
const anomaly: Anomaly = {
  kind: 'stale-read',
  guarantee: 'regular-register',
  operations: [write, read],
  relations: [],
  facts: {},
};

const message = (over: Partial<TracedMessage> = {}): TracedMessage => ({
  kind: 'message',
  from: 'n1',
  to: 'n2',
  type: 'store',
  sentAt: 120,
  arrivedAt: 140,
  operation: write,
  brought: [],
  ...over,
});
const request = message({
  kind: 'request',
  from: 'c1',
  to: 'n1',
  type: 'write',
  sentAt: 100,
  arrivedAt: 110,
});
const reply = message({ kind: 'reply', from: 'n1', to: 'c1', type: 'write_ok', sentAt: 180, arrivedAt: 200 });
const step = { node: 'n3', time: 350, text: 'x=9', reverts: false };

describe('selectMessages', () => {
  test('connects the rows of clients and replicas', () => {
    const rows = selectMessages(operations, [], [request, message(), reply]).shown.map(({ from, to }) => [
      from,
      to,
    ]);
    expect(rows).toEqual([
      ['client 1', 'replica n1'],
      ['replica n1', 'replica n2'],
      ['replica n1', 'client 1'],
    ]);
  });

  test('includes messages of the operations, and those that delivered the writes in the diagram', () => {
    const { operation: _, ...nobodys } = message({ to: 'n3', brought: [350] });
    const { shown } = selectMessages(
      operations,
      [step],
      [message({ operation: 77 }), nobodys, { ...nobodys, brought: [351] }, { ...nobodys, to: 'n2' }],
    );
    expect(shown.map((item) => item.message)).toEqual([nobodys]);
  });

  test('leaves out messages about other keys', () => {
    const about = ['x', 'y'].map((key) => message({ key }));
    const { shown: sent } = selectMessages(operations, [], [...about, message()], new Set(['x']));
    expect(sent.map((item) => item.message)).toEqual([about[0], message()]);
    expect(selectMessages(operations, [], about).shown).toHaveLength(2);
  });

  test('prefers requests, replies and messages that delivered writes, then lost ones, where there are too many', () => {
    const many = (count: number, over: Partial<TracedMessage>) =>
      Array.from({ length: count }, (_, index) => message({ sentAt: 120 + index / 10, ...over }));
    const bringing = message({ to: 'n3', brought: [350], sentAt: 190 });
    const { shown: sent, omitted } = selectMessages(
      operations,
      [step],
      [request, ...many(100, {}), ...many(50, { lost: 'cut' }), reply, bringing],
    );
    expect(sent).toHaveLength(60);
    expect(omitted).toBe(93);
    const shown = sent.map((item) => item.message);
    for (const message of [request, reply, bringing]) expect(shown).toContain(message);
    expect(shown.filter(({ lost }) => lost === 'cut')).toHaveLength(50);
    expect(shown.map(({ sentAt }) => sentAt)).toEqual(
      shown.map(({ sentAt }) => sentAt).sort((a, b) => a - b),
    );
  });
});

const drawn = (messages: readonly TracedMessage[]) => {
  const groundTruth = changesByKey([
    { at: 350, node: 'n3', life: 1, key: 'x', version: [1], value: 9, holds: 9 },
  ]);
  return drawAnomaly(anomaly, history, { groundTruth, messages });
};

describe('a diagram', () => {
  test('has an arrow for each message, highlighted with its operation, and a row for each replica involved', () => {
    const { text = '' } = drawn([request, message({ to: 'n4' }), reply])?.svg ?? {};
    expect(text.match(/class="message/g)).toHaveLength(3);
    expect(text.match(/<polygon points=/g)).toHaveLength(3);
    expect(text).toMatch(/class="message request"\s+data-step="0"\s+data-operation="0"/);
    for (const row of ['replica n1', 'replica n3', 'replica n4']) expect(text).toContain(`>${row}</text`);
  });

  test('marks a lost message with a cross, and gives the reason', () => {
    const { svg, legend } = drawn([message({ lost: 'down' })]) ?? {};
    expect(svg?.text).toContain('class="cross"');
    expect(svg?.text).not.toContain('<polygon points=');
    expect(svg?.text).toMatch(
      /n1 → n2: store, sent at [\d.]+ .?s, not delivered because the receiver was down/,
    );
    expect(html`${legend}`.text).toContain('lost message');
  });

  test('connects a message with a write that took effect later by a single line along the row', () => {
    const bringing = message({ to: 'n3', brought: [350] });
    expect(drawn([bringing])?.svg.text).toContain('class="delay"');
    const dotted = /class="state applied"[^>]*><title>[^<]*<\/title><path/;
    expect(drawn([bringing])?.svg.text).not.toMatch(dotted);
    expect(drawn([])?.svg.text).toMatch(dotted);
  });

  test('draws a waiting message without a head, and counts messages that are left out', () => {
    const { arrivedAt: _, ...waiting } = message();
    const { svg, legend } = drawn([waiting, ...Array.from({ length: 70 }, () => message())]) ?? {};
    expect(svg?.text).toMatch(/class="message message in-flight"/);
    expect(html`${legend}`.text).toContain('11 more messages omitted');
  });

  test('ends arrows at their dots, also when two replicas receive writes at the same time', () => {
    const groundTruth = changesByKey(
      ['n2', 'n3'].map((node) => ({ at: 350, node, life: 1, key: 'x', version: [1], value: 9, holds: 9 })),
    );
    const messages = ['n2', 'n3'].map((to) => message({ to, sentAt: 320, arrivedAt: 350, brought: [350] }));
    const { text = '' } = drawAnomaly(anomaly, history, { groundTruth, messages })?.svg ?? {};
    const dots = [...text.matchAll(/<circle\s+cx="([\d.]+)"\s+cy="([\d.]+)"/g)].map(([, x, y]) => [
      Number(x),
      Number(y),
    ]);
    const tips = [...text.matchAll(/<polygon points="([\d.]+),([\d.]+)/g)].map(([, x, y]) => [
      Number(x),
      Number(y),
    ]);
    expect(dots).toHaveLength(2);
    for (const [index, [x = NaN, y = NaN]] of dots.entries()) {
      const [tipX = NaN, tipY = NaN] = tips[index] ?? [];
      expect(Math.hypot(tipX - x, tipY - y)).toBeCloseTo(6, 0);
    }
    expect(text).not.toContain('class="delay"');
  });

  test('leaves out messages of replicas without a row, and does not count them', () => {
    const many = makeHistory(
      ...Array.from({ length: 12 }, (_, index) => w(index, 'x', index, 10 * index, 10 * index + 5)),
    );
    const crowd: Anomaly = { ...anomaly, operations: many.operations.map(({ index }) => index) };
    const lost = ['n1', 'n2', 'n3'].map((from) =>
      message({ from, to: 'n4', operation: 0, sentAt: 1, lost: 'cut' }),
    );
    const { svg, legend } = drawAnomaly(crowd, many, { messages: lost }) ?? {};
    expect(svg?.text).not.toContain('class="message');
    expect(html`${legend}`.text).toBe('');
  });

  test.each(hostileStrings)('escapes the text of a message: %j', (text) => {
    const tags = (from: string) =>
      drawn([message({ from, to: from, type: from }), message({ type: from })])?.svg.text.match(/<\/?\w+/g);
    expect(tags(text)).toEqual(tags('n1'));
  });
});
