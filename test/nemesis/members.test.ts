import { expect, test } from 'vitest';
import type { AdminPort, RequestResult } from '../../src/api/cluster.js';
import { type Body, ErrorCode } from '../../src/api/message.js';
import { members } from '../../src/nemesis/members.js';

/** Returns an operator whose time passes only when the test says so, and its requests. */
function operator(answer: (node: string, body: Body) => RequestResult) {
  const asked: { readonly node: string; readonly body: Body }[] = [];
  const waiting = new Set<{ readonly delayMs: number; readonly action: () => void }>();
  let orders = 0;
  const port = {
    nodes: ['n1', 'n2', 'n3'],
    number: () => ++orders,
    adminCommand: (node: string, body: Body, answered: (result: RequestResult) => void) => {
      asked.push({ node, body });
      answered(answer(node, body));
    },
    after: (delayMs: number, action: () => void) => {
      const one = { delayMs, action };
      waiting.add(one);
      return () => void waiting.delete(one);
    },
  } as unknown as AdminPort;
  /** Runs everything that is due within a second, once. */
  const pass = (): void => {
    for (const one of [...waiting]) {
      if (one.delayMs > 1_000) continue;
      waiting.delete(one);
      one.action();
    }
  };
  return { port, asked, pass };
}

const ok: RequestResult = { kind: 'reply', body: { type: 'members_ok' } };
const refused = (code: number): RequestResult => ({ kind: 'reply', body: { type: 'error', code, text: '' } });

test('asks every node until one says that the change is done', () => {
  let leader = '';
  const { port, asked, pass } = operator((node) =>
    node === leader ? ok : refused(ErrorCode.temporarilyUnavailable),
  );
  void members.inject(port, { nodes: ['n1', 'n2'] });
  pass();
  expect(asked.map(({ node }) => node)).toEqual(['n1', 'n2', 'n3', 'n1', 'n2', 'n3']);
  leader = 'n3';
  pass();
  pass();
  expect(asked.length).toBe(9);
  expect(new Set(asked.map(({ body }) => JSON.stringify(body))).size).toBe(1);
});

test('healing requests all nodes, by a higher number, and lasts until that is done', async () => {
  let leader = '';
  const { port, asked, pass } = operator((node) => (node === leader ? ok : { kind: 'timeout' }));
  const heal = await members.inject(port, { nodes: ['n1'] });
  const later = await heal();
  let ended = 0;
  later?.onSettled(
    () => ended++,
    () => expect.fail('It did not give up.'),
  );
  const [first, last] = [asked.at(0)?.body, asked.at(-1)?.body];
  expect(last).toMatchObject({ nodes: ['n1', 'n2', 'n3'] });
  expect(last?.['number']).toBeGreaterThan(first?.['number'] as number);
  expect(ended).toBe(0);
  leader = 'n2';
  pass();
  expect(ended).toBe(1);
  const count = asked.length;
  pass();
  expect(asked.length).toBe(count);
});

test.each([ErrorCode.notSupported, ErrorCode.preconditionFailed])(
  'stops after a refusal that is final (%i)',
  (code) => {
    const { port, asked, pass } = operator(() => refused(code));
    void members.inject(port, { nodes: ['n1'] });
    const before = asked.length;
    pass();
    expect(asked.length).toBe(before);
  },
);

test('servers with commands of their own are all members again when the fault has healed', async () => {
  const done: string[] = [];
  const port = {
    changeMembers(nodes: readonly string[]) {
      done.push(`members are ${nodes.join(' ')}`);
      return async () => void done.push('all are');
    },
  } as unknown as AdminPort;
  const heal = await members.inject(port, { nodes: ['n1'] });
  const later = await heal();
  await new Promise<void>((resolve, reject) => void later?.onSettled(resolve, reject));
  expect(done).toEqual(['members are n1', 'all are']);
});
