import { z } from 'zod';
import { defineTarget } from '../../src/api/target.js';
import { builtIn } from '../../src/cli/builtins.js';
import { faults } from '../../src/nemesis/registry.js';
import { catalogOf } from '../../src/run/catalog.js';
import { defaultSettings, type RunSettings } from '../../src/run/settings.js';

/** Ways in which the store stops serving without ever returning a wrong value. */
export const outages = [
  'never-writes',
  'never-reads',
  'dead-after-restart',
  'no-writes-after-restart',
  'rejects-writes-after-restart',
  'sometimes-no-writes-after-restart',
  'follower-dead-after-restart',
  'no-writes-after-lost-message',
  'follower-ignores-writes-after-restart',
] as const;

/** A linearizable store: the first node is the primary, and the others forward requests to it. */
const flawedStore = defineTarget({
  name: 'flawed',
  claims: ['linearizability'],
  options: z.strictObject({
    flaw: z
      .enum([
        'none',
        'panics-after-restart',
        'prints-panic-after-restart',
        'stalls',
        'stalls-writes',
        'read-only-followers',
        ...outages,
      ])
      .default('none'),
  }),
  start(host, { flaw }) {
    const primary = host.nodes[0] as string;
    const log = host.disk.read('log');
    const complete = log.slice(0, log.lastIndexOf('\n') + 1);
    host.disk.truncate('log', complete.length);
    const records = complete.split('\n').filter((line) => line.startsWith('['));
    const writes = records.map((line) => JSON.parse(line) as [key: unknown, value: unknown, id: string]);
    const values = new Map(writes.map(([key, value]) => [key, value]));
    const seen = new Set(writes.map(([, , id]) => id));
    const hasRestarted = complete !== '';
    let isReady = false;
    host.disk.append('log', 'started\n');
    host.disk.sync('log', () => (isReady = true));
    host.log(hasRestarted && flaw === 'panics-after-restart' ? 'recovering\npanic: torn index' : 'started');

    if (hasRestarted && flaw === 'prints-panic-after-restart') process.stderr.write('panic: torn index\n');

    const isDead =
      hasRestarted && flaw === (host.id === primary ? 'dead-after-restart' : 'follower-dead-after-restart');
    let ignoresWrites =
      flaw === 'never-writes' ||
      (hasRestarted && flaw === 'no-writes-after-restart') ||
      (hasRestarted && flaw === 'sometimes-no-writes-after-restart' && host.random() < 0.25);
    const lastForwarded = new Map<string, number>();
    let forwarded = 0;
    const startedMs = host.clock.monotonic();
    return {
      receive(from, body) {
        if (!isReady || isDead) return;
        if (body.type === 'relay') return host.send(body['client'] as string, body['response'] as never);
        const isWrite = body.type === 'write';
        const elapsedMs = host.clock.monotonic() - startedMs;
        const stalls = flaw === 'stalls' || (flaw === 'stalls-writes' && isWrite);
        if (stalls && elapsedMs > 2_000 && elapsedMs < 8_000) return;
        if (host.id !== primary && isWrite) {
          if (hasRestarted && flaw === 'follower-ignores-writes-after-restart') return;
          if (flaw === 'read-only-followers')
            return host.send(from, { type: 'error', in_reply_to: body.msg_id, code: 11, text: 'read-only' });
        }
        if (host.id !== primary) return host.send(primary, { ...body, client: from, number: ++forwarded });
        const { key, value, client, number } = body;
        const respond = (fields: object): void => {
          const response = { type: 'ok', in_reply_to: body.msg_id, ...fields };
          host.send(from, client === undefined ? response : { type: 'relay', client, response });
        };
        if (typeof number === 'number' && flaw === 'no-writes-after-lost-message') {
          ignoresWrites ||= number > (lastForwarded.get(from) ?? 0) + 1;
          lastForwarded.set(from, number);
        }
        if (body.type === 'read')
          return flaw === 'never-reads' ? undefined : respond({ value: values.get(key) ?? null });
        const id = `${(client as string | undefined) ?? from}/${body.msg_id}`;
        if (ignoresWrites || seen.has(id)) return;
        if (hasRestarted && flaw === 'rejects-writes-after-restart')
          return respond({ type: 'error', code: 14, text: 'read-only' });
        seen.add(id);
        host.disk.append('log', `${JSON.stringify([key, value, id])}\n`);
        host.disk.sync('log', () => {
          values.set(key, value);
          respond({});
        });
      },
    };
  },
});

/** A catalog whose only target is the store. */
export const catalog = catalogOf({ ...builtIn, faults, targets: [flawedStore] });

/** Returns settings for a short run of the store. */
export const settingsFor = (flaw: string, more: Partial<RunSettings> = {}): RunSettings => ({
  ...defaultSettings,
  target: 'flawed',
  nodes: 3,
  seed: '1',
  faults: ['kill', 'partition'],
  timeLimitMs: 6_000,
  rate: 50,
  operationTimeoutMs: 300,
  options: { flaw },
  ...more,
});
