import { beforeEach, describe, expect, test } from 'vitest';
import type { StartReplica } from '../../../src/api/host.js';
import type { Target } from '../../../src/api/target.js';
import { loadInstrumented } from '../../../src/search/model-check/instrument.js';
import { Messages } from '../../../src/search/model-check/interning.js';
import { NodeStates } from '../../../src/search/model-check/node.js';
import { type NodeIn, NoOpMessages } from '../../../src/search/model-check/reduction.js';

const nodes = ['n1', 'n2'];
const module = new URL('./telling-replica.js', import.meta.url);
const target = { name: 'telling', module } as unknown as Target;

describe('NoOpMessages', () => {
  let messages: Messages;
  let [asker, asked]: NodeIn[] = [];
  const required = (node: NodeIn | undefined): NodeIn => node as NodeIn;

  beforeEach(async () => {
    messages = new Messages();
    const start = (await loadInstrumented(target, undefined)) as StartReplica;
    [asker, asked] = nodes.map((node) => {
      const states = new NodeStates(node, { seed: '0', nodes, start, messages, options: {} });
      return { states, state: states.first.to };
    });
  });

  test('treats a request whose response is ignored as a no-op, until the sender can become receptive', () => {
    const noOps = new NoOpMessages(messages);
    const question = messages.number('n1', 'n2', { type: 'ask' });
    expect(noOps.has(required(asked), question, required(asker))).toBe(true);
    expect(noOps.discardFalseAssumptions()).toBe(0);
    // Now the sender turns out to be able to reach a state in which it handles the response.
    required(asker).states.step(required(asker).state, messages.number('n2', 'n1', { type: 'open' }), 0);
    expect(noOps.discardFalseAssumptions()).toBe(1);
    expect(noOps.has(required(asked), question, required(asker))).toBe(false);
    expect(noOps.discardFalseAssumptions()).toBe(0);
  });

  test('does not treat a message as a no-op if it changes its receiver, now or later', () => {
    const noOps = new NoOpMessages(messages);
    const opening = messages.number('n1', 'n2', { type: 'open' });
    expect(noOps.has(required(asked), opening, required(asker))).toBe(false);
    const answer = messages.number('n1', 'n2', { type: 'told' });
    // The previous step showed that the receiver can be opened.
    expect(noOps.has(required(asked), answer, required(asker))).toBe(false);
  });
});
