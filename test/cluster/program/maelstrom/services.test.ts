import { expect, test } from 'vitest';
import type { Body } from '../../../../src/api/message.js';
import { createServices } from '../../../../src/cluster/program/maelstrom/services.js';

function services(seed = 'services') {
  let nowMs = 0;
  const all = createServices(seed, () => nowMs);
  return {
    call: (service: string, from: string, body: Body): Body => all.get(service)?.(from, body) as Body,
    wait: (ms: number) => void (nowMs += ms),
  };
}

const read = { type: 'read', key: 'x' };
const write = (value: unknown): Body => ({ type: 'write', key: 'x', value });

test.each(['lin-kv', 'seq-kv', 'lww-kv'])('%s handles read, write and cas', (name) => {
  const { call, wait } = services();
  const settled = (body: Body): Body => {
    wait(60_000);
    return call(name, 'n1', body);
  };
  expect(settled(read)).toMatchObject({ type: 'error', code: 20 });
  expect(settled({ type: 'cas', key: 'x', from: 1, to: 2 })).toMatchObject({ type: 'error', code: 20 });
  const create = {
    type: 'cas',
    key: 'x',
    from: null,
    to: { a: 1, b: [2n ** 70n] },
    create_if_not_exists: true,
  };
  expect(settled(create)).toEqual({ type: 'cas_ok' });
  expect(settled({ type: 'cas', key: 'x', from: 7, to: 8 })).toMatchObject({ type: 'error', code: 22 });
  // The same JSON value, with its keys in a different order.
  expect(settled({ type: 'cas', key: 'x', from: { b: [2n ** 70n], a: 1 }, to: 3 })).toEqual({
    type: 'cas_ok',
  });
  expect(settled(read)).toEqual({ type: 'read_ok', value: 3 });
  expect(settled(write(null))).toEqual({ type: 'write_ok' });
  expect(settled(read)).toEqual({ type: 'read_ok', value: null });
  expect(settled({ type: 'write', key: 'x' })).toMatchObject({ type: 'error', code: 12 });
  expect(settled({ type: 'sing' })).toMatchObject({ type: 'error', code: 10 });
});

test('lin-tso returns increasing numbers from 0', () => {
  const { call } = services();
  expect([1, 2, 3].map(() => call('lin-tso', 'n1', { type: 'ts' })['ts'])).toEqual([0, 1, 2]);
});

test('seq-kv gives other nodes stale but monotonic reads, and eventually the latest value', () => {
  let stale = 0;
  for (const seed of ['a', 'b', 'c']) {
    const { call, wait } = services(seed);
    let last = 0;
    for (let value = 1; value <= 200; value++) {
      call('seq-kv', 'n1', write(value));
      expect(call('seq-kv', 'n1', read)['value']).toBe(value);
      const seen = Number(call('seq-kv', 'n2', read)['value'] ?? 0);
      expect(seen).toBeGreaterThanOrEqual(last);
      if (seen < value) stale++;
      last = seen;
    }
    wait(10_000);
    expect(call('seq-kv', 'n3', read)['value']).toBe(200);
  }
  expect(stale).toBeGreaterThan(100);
});

test('lww-kv loses acknowledged writes, deterministically for a seed', () => {
  const seenBy = (seed: string): unknown[] => {
    const { call } = services(seed);
    return Array.from({ length: 100 }, (_, value) => {
      call('lww-kv', 'n1', write(value));
      return call('lww-kv', 'n1', read)['value'];
    });
  };
  expect(seenBy('a')).toEqual(seenBy('a'));
  expect(seenBy('a')).not.toEqual(seenBy('b'));
  expect(seenBy('a').filter((value, index) => value !== index).length).toBeGreaterThan(20);
});
