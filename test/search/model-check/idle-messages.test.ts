import { beforeEach, describe, expect, test } from 'vitest';
import type { StartReplica } from '../../../src/api/host.js';
import type { Target } from '../../../src/api/target.js';
import { IdleMessages, type NodeIn } from '../../../src/search/model-check/idle-messages.js';
import { loadVisible } from '../../../src/search/model-check/load-visible.js';
import { Messages } from '../../../src/search/model-check/messages.js';
import { NodeStates } from '../../../src/search/model-check/node-states.js';

const nodes = ['n1', 'n2'];
const module = new URL('./telling-replica.js', import.meta.url);
const target = { name: 'telling', module } as unknown as Target;

describe('IdleMessages', () => {
  let messages: Messages;
  let [asker, asked]: NodeIn[] = [];
  const at = (place: NodeIn | undefined): NodeIn => place as NodeIn;

  beforeEach(async () => {
    messages = new Messages();
    const start = (await loadVisible(target, undefined)) as StartReplica;
    [asker, asked] = nodes.map((node) => {
      const states = new NodeStates(node, { seed: '0', nodes, start, messages, options: {} });
      return { states, state: states.first.to };
    });
  });

  test('takes a question for idle whose answer is ignored, until the asker may listen', () => {
    const idle = new IdleMessages(messages);
    const question = messages.number('n1', 'n2', { type: 'ask' });
    expect(idle.has(at(asked), question, at(asker))).toBe(true);
    expect(idle.mistakes()).toBe(0);
    // Now it turns out that the asker can come into a state in which it listens.
    at(asker).states.step(at(asker).state, messages.number('n2', 'n1', { type: 'open' }), 0);
    expect(idle.mistakes()).toBe(1);
    expect(idle.has(at(asked), question, at(asker))).toBe(false);
    expect(idle.mistakes()).toBe(0);
  });

  test('does not take a message for idle that changes its receiver, now or later', () => {
    const idle = new IdleMessages(messages);
    const opening = messages.number('n1', 'n2', { type: 'open' });
    expect(idle.has(at(asked), opening, at(asker))).toBe(false);
    const answer = messages.number('n1', 'n2', { type: 'told' });
    // The step before has shown that the receiver can be opened.
    expect(idle.has(at(asked), answer, at(asker))).toBe(false);
  });
});
