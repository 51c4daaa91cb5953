import { expect, test } from 'vitest';
import type { AdminPort, RequestResult } from '../../src/api/cluster.js';
import { type Body, ErrorCode } from '../../src/api/message.js';
import { members, promote } from '../../src/nemesis/admin.js';

test('with a promote hook, healing lasts until the other nodes follow the new leader', async () => {
  const done: string[] = [];
  let followed = (): void => {};
  const port = {
    async promote(node: string) {
      done.push(node);
      return () => new Promise<void>((resolve) => (followed = resolve));
    },
    adminCommand: () => expect.fail('No admin command may be sent.'),
  } as unknown as AdminPort;
  const heal = await promote.inject(port, { node: 'n2' });
  expect(done).toEqual(['n2']);
  const later = await heal();
  await new Promise<void>((resolve, reject) => {
    later?.onSettled(() => {
      done.push('healed');
      resolve();
    }, reject);
    done.push('followed');
    followed();
  });
  expect(done).toEqual(['n2', 'followed', 'healed']);
});

/** Returns a port with a manual clock, and the admin commands sent through it. */
function fakePort(respond: (node: string, body: Body) => RequestResult) {
  const sent: { readonly node: string; readonly body: Body }[] = [];
  const waiting = new Set<{ readonly delayMs: number; readonly action: () => void }>();
  let sequence = 0;
  const port = {
    nodes: ['n1', 'n2', 'n3'],
    nextSequenceNumber: () => ++sequence,
    adminCommand: (node: string, body: Body, done: (result: RequestResult) => void) => {
      sent.push({ node, body });
      done(respond(node, body));
    },
    after: (delayMs: number, action: () => void) => {
      const timer = { delayMs, action };
      waiting.add(timer);
      return () => void waiting.delete(timer);
    },
  } as unknown as AdminPort;
  /** Fires all timers of at most one second, once. */
  const advance = (): void => {
    for (const timer of [...waiting]) {
      if (timer.delayMs > 1_000) continue;
      waiting.delete(timer);
      timer.action();
    }
  };
  return { port, sent, advance };
}

const ok: RequestResult = { kind: 'reply', body: { type: 'members_ok' } };
const refused = (code: number): RequestResult => ({ kind: 'reply', body: { type: 'error', code, text: '' } });

test('retries on all nodes until one confirms the change', () => {
  let leader = '';
  const { port, sent, advance } = fakePort((node) =>
    node === leader ? ok : refused(ErrorCode.temporarilyUnavailable),
  );
  void members.inject(port, { nodes: ['n1', 'n2'] });
  advance();
  expect(sent.map(({ node }) => node)).toEqual(['n1', 'n2', 'n3', 'n1', 'n2', 'n3']);
  leader = 'n3';
  advance();
  advance();
  expect(sent.length).toBe(9);
  expect(new Set(sent.map(({ body }) => JSON.stringify(body))).size).toBe(1);
});

test('healing requests full membership with a higher sequence number, and lasts until it is confirmed', async () => {
  let leader = '';
  const { port, sent, advance } = fakePort((node) => (node === leader ? ok : { kind: 'timeout' }));
  const heal = await members.inject(port, { nodes: ['n1'] });
  const pending = await heal();
  let settled = 0;
  pending?.onSettled(
    () => settled++,
    () => expect.fail('Healing must not time out.'),
  );
  const [first, last] = [sent.at(0)?.body, sent.at(-1)?.body];
  expect(last).toMatchObject({ nodes: ['n1', 'n2', 'n3'] });
  expect(last?.['number']).toBeGreaterThan(first?.['number'] as number);
  expect(settled).toBe(0);
  leader = 'n2';
  advance();
  expect(settled).toBe(1);
  const count = sent.length;
  advance();
  expect(sent.length).toBe(count);
});

test.each([ErrorCode.notSupported, ErrorCode.preconditionFailed])(
  'stops after a permanent error (%i)',
  (code) => {
    const { port, sent, advance } = fakePort(() => refused(code));
    void members.inject(port, { nodes: ['n1'] });
    const before = sent.length;
    advance();
    expect(sent.length).toBe(before);
  },
);

test('healing restores full membership through the hooks of servers', async () => {
  const done: string[] = [];
  const port = {
    changeMembers(nodes: readonly string[]) {
      done.push(`members are ${nodes.join(' ')}`);
      return async () => void done.push('all are');
    },
  } as unknown as AdminPort;
  const heal = await members.inject(port, { nodes: ['n1'] });
  const pending = await heal();
  await new Promise<void>((resolve, reject) => void pending?.onSettled(resolve, reject));
  expect(done).toEqual(['members are n1', 'all are']);
});
