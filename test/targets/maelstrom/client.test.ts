import { expect, test } from 'vitest';
import type { Completion } from '../../../src/api/client.js';
import type { RequestResult } from '../../../src/api/cluster.js';
import type { Body } from '../../../src/api/message.js';
import type { Value } from '../../../src/history/event.js';
import { connect } from '../../../targets/maelstrom/client.js';

interface Invocation {
  readonly f: string;
  readonly key?: string;
  readonly value?: Value;
}

/** Invokes an operation on a workload's client, and responds to its requests in order. */
function play(
  workload: string,
  { value = null, ...invocation }: Invocation,
  responses: readonly (Body | RequestResult)[],
) {
  const sent: Body[] = [];
  let completion: Completion | undefined;
  const session = { options: {}, nodes: ['n0'], workload, client: 0, process: 1, nowMs: () => 0 };
  connect(session).invoke(
    { atMs: 0, node: 'n0', value, ...invocation },
    (_node, body, done) => {
      const response = responses[sent.push(body) - 1] as Body | RequestResult;
      done('kind' in response ? (response as RequestResult) : { kind: 'reply', body: response });
    },
    (result) => (completion = result),
  );
  return { sent, completion };
}

// The requests in Maelstrom's `doc/workloads.md`.
test.each<[workload: string, asked: Invocation, request: Body, response: Body, returned: Value]>([
  ['echo', { f: 'echo', value: 'a' }, { type: 'echo', echo: 'a' }, { type: 'echo_ok', echo: 'b' }, 'b'],
  ['unique-ids', { f: 'generate' }, { type: 'generate' }, { type: 'generate_ok', id: ['n0', 1] }, ['n0', 1]],
  ['broadcast', { f: 'broadcast', value: 7 }, { type: 'broadcast', message: 7 }, { type: 'broadcast_ok' }, 7],
  ['broadcast', { f: 'read' }, { type: 'read' }, { type: 'read_ok', messages: [1, 8] }, [1, 8]],
  ['g-set', { f: 'add', value: 7 }, { type: 'add', element: 7 }, { type: 'add_ok' }, 7],
  ['g-set', { f: 'read' }, { type: 'read' }, { type: 'read_ok', value: [1, 8] }, [1, 8]],
  ['g-counter', { f: 'add', value: 2 }, { type: 'add', delta: 2 }, { type: 'add_ok' }, 2],
  ['pn-counter', { f: 'read' }, { type: 'read' }, { type: 'read_ok', value: -3 }, -3],
  ['lin-kv', { f: 'read', key: 'k3' }, { type: 'read', key: 3 }, { type: 'read_ok', value: 1 }, 1],
  ['lin-kv', { f: 'read', key: 'k3' }, { type: 'read', key: 3 }, { type: 'error', code: 20, text: '' }, null],
  [
    'lin-kv',
    { f: 'write', key: 'k3', value: 4 },
    { type: 'write', key: 3, value: 4 },
    { type: 'write_ok' },
    4,
  ],
  [
    'lin-kv',
    { f: 'cas', key: 'k0', value: [1, 2] },
    { type: 'cas', key: 0, from: 1, to: 2 },
    { type: 'cas_ok' },
    [1, 2],
  ],
  [
    'kafka',
    { f: 'send', key: 'k3', value: 4 },
    { type: 'send', key: '3', msg: 4 },
    { type: 'send_ok', offset: 1000 },
    1000,
  ],
  [
    'txn-list-append',
    { f: 'txn', value: [['r', 1, null]] },
    { type: 'txn', txn: [['r', 1, null]] },
    { type: 'txn_ok', txn: [['r', 1, [6]]] },
    [['r', 1, [6]]],
  ],
])('%s: %o', (workload, invocation, request, response, returned) => {
  const { sent, completion } = play(workload, invocation, [{ in_reply_to: 1, ...response }]);
  expect(sent).toEqual([request]);
  expect(completion).toEqual({ type: 'ok', value: returned });
});

test('kafka: a poll starts at the committed offset, and commits the messages that it returned', () => {
  const { sent, completion } = play('kafka', { f: 'poll', value: ['k0', 'k1'] }, [
    { type: 'list_committed_offsets_ok', offsets: { 1: 5 } },
    {
      type: 'poll_ok',
      msgs: {
        1: [
          [5, 'a'],
          [7, 'b'],
        ],
      },
    },
    { type: 'commit_offsets_ok' },
  ]);
  expect(sent).toEqual([
    { type: 'list_committed_offsets', keys: ['0', '1'] },
    { type: 'poll', offsets: { 0: 0, 1: 5 } },
    { type: 'commit_offsets', offsets: { 1: 7 } },
  ]);
  expect(completion).toEqual({
    type: 'ok',
    value: {
      k0: { from: 0, messages: [] },
      k1: {
        from: 5,
        messages: [
          [5, 'a'],
          [7, 'b'],
        ],
      },
    },
  });
});

test.each([
  [0, 'info'],
  [1, 'fail'],
  [10, 'fail'],
  [11, 'fail'],
  [12, 'fail'],
  [13, 'info'],
  [14, 'fail'],
  [20, 'fail'],
  [21, 'fail'],
  [22, 'fail'],
  [30, 'fail'],
  // Custom codes are always indefinite.
  [99, 'info'],
  [1000, 'info'],
])('after an error with code %i the operation is %s', (code, type) => {
  const { completion } = play('lin-kv', { f: 'write', key: 'k0', value: 1 }, [
    { type: 'error', code, text: 'x' },
  ]);
  expect(completion).toMatchObject({ type, error: { kind: `error-${code}`, text: 'x' } });
});

test.each<[workload: string, f: string, response: Body, expected: string]>([
  ['broadcast', 'read', { type: 'read_ok' }, '"messages": array'],
  ['g-set', 'read', { type: 'read_ok', value: 3 }, '"value": array'],
  ['g-counter', 'read', { type: 'read_ok', value: 'three' }, '"value": integer'],
  ['unique-ids', 'generate', { type: 'ok', id: 1 }, '"type": "generate_ok"'],
])('%s: a malformed response is reported with the expected format', (workload, f, response, expected) => {
  const { completion } = play(workload, { f }, [response]);
  expect(completion).toMatchObject({ type: 'info', error: { kind: 'malformed-response' } });
  expect(completion?.error?.text).toContain(expected);
});
