import { expect, test } from 'vitest';
import type { ServerContext } from '../../../src/api/server.js';
import { untilJoined } from '../../../src/cluster/servers/until-joined.js';

const running = new AbortController().signal;

/** Returns nodes that answer in each round as a text says: `+` yes, `-` no, `!` an error. The last answer stays. */
function answering(answers: Readonly<Record<string, string>>, joinTimeoutMs = 60_000) {
  const rounds = new Map<string, number>();
  const joined = ({ id }: ServerContext): boolean => {
    const round = rounds.get(id) ?? 0;
    rounds.set(id, round + 1);
    const answer = answers[id]?.at(round) ?? answers[id]?.at(-1);
    if (answer === '!') throw new Error('nobody listens');
    return answer === '+';
  };
  const nodes = Object.keys(answers);
  const placeOf = (id: string) => ({ id }) as ServerContext;
  return { joining: { definition: { joined, joinTimeoutMs }, nodes, placeOf }, rounds };
}

test('untilJoined waits until all nodes have joined at the same time', async () => {
  const { joining, rounds } = answering({ n1: '+-+', n2: '!+' });
  expect(await untilJoined(joining, running)).toEqual([]);
  expect(Object.fromEntries(rounds)).toEqual({ n1: 3, n2: 3 });
});

test('untilJoined names the nodes that have not joined in time', async () => {
  const { joining } = answering({ n1: '+', n2: '-' }, 1);
  expect(await untilJoined(joining, running)).toEqual([
    { node: 'n2', why: 'did not work together with the others within 0.001 s' },
  ]);
});
