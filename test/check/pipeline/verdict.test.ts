import { expect, test } from 'vitest';
import { check } from '../../../src/check/pipeline/pipeline.js';
import { nodeFailures } from '../../../src/check/pipeline/verdict.js';
import { pair } from '../../../src/history/pair.js';
import { fromLines } from '../data-types/from-lines.js';

const violation = (id: number, node: string, what: string) => ({
  process: 'nemesis' as const,
  type: 'info' as const,
  f: 'inject',
  time: id * 1e9,
  value: { id: `protocol-violation-${id}`, kind: 'protocol-violation', nodes: [node], what },
});

test('nodes that violated the protocol in the same way are reported together', () => {
  const error = { kind: 'malformed-response', text: 'sent an empty response.' };
  const history = pair([
    violation(1, 'n2', 'wrote “hello”.'),
    violation(2, 'n0', 'wrote “hello”.'),
    violation(3, 'n1', 'wrote “bye”.'),
    { process: 1, type: 'invoke', f: 'read', time: 4e9, node: 'n1' },
    { process: 1, type: 'info', f: 'read', time: 5e9, node: 'n1', error },
    { process: 2, type: 'invoke', f: 'read', time: 6e9, node: 'n1' },
    { process: 2, type: 'info', f: 'read', time: 7e9, node: 'n1', error },
  ]);
  expect(nodeFailures(history).map(({ text }) => text)).toEqual([
    'Nodes n0 and n2 violated the protocol, first at 1.000 s: each wrote “hello”.',
    'Node n1 violated the protocol at 3.000 s: it wrote “bye”.',
    'Node n1 violated the protocol at 5.000 s: it sent an empty response.',
  ]);
});

test('nodes that do not recover after all faults have healed are reported', () => {
  const why = 'did not work together with the others within 60 s';
  const value = { id: 'not-joined-1', kind: 'not-joined', nodes: ['n1'], why };
  const history = pair([{ process: 'nemesis', type: 'info', f: 'inject', time: 1e9, value }]);
  expect(nodeFailures(history).map(({ text }) => text)).toEqual([
    `Node n1 ${why} after all faults had healed`,
  ]);
});

const readsList = '1 txn [[:r :x nil]] → [[:r :x [2]]]';
const polls = '1 poll [[:poll]] → [[:poll {4 [[0 2]]}]]';

test.each([
  ['another element', ['altered-write'], '0 txn [[:append :x 1]] → [[:append :x 2]]', readsList],
  ['another key', ['altered-write'], '0 txn [[:append :y 2]] → [[:append :x 2]]', readsList],
  [
    'another value',
    ['altered-write'],
    '0 txn [[:w :x 1]] → [[:w :x 2]]',
    '1 txn [[:r :x nil]] → [[:r :x 2]]',
  ],
  ['another message', ['altered-write'], '0 send [[:send 4 1]] → [[:send 4 [0 2]]]', polls],
  ['a send missing', ['altered-write'], '0 send [[:send 4 2] [:send 4 3]] → [[:send 4 [0 2]]]', polls],
  [
    'another message and no poll',
    ['altered-write'],
    '0 txn [[:poll] [:send 4 1]] → [[:send 4 [0 2]]]',
    polls,
  ],
  ['an element chosen by the server', [], '0 txn [[:append :x nil]] → [[:append :x 2]]', readsList],
  ['the message and its offset', [], '0 send [[:send 4 2]] → [[:send 4 [0 2]]]', polls],
])('a response with %s has the causes %j', (_, kinds, ...lines) => {
  expect(check(fromLines(...lines)).causes.map(({ kind }) => kind)).toEqual(kinds);
});
