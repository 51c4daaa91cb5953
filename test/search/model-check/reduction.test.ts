import { beforeEach, describe, expect, test } from 'vitest';
import type { StartReplica } from '../../../src/api/host.js';
import type { Target } from '../../../src/api/target.js';
import { loadInstrumented } from '../../../src/search/model-check/instrument.js';
import { Messages } from '../../../src/search/model-check/interning.js';
import { NodeStates } from '../../../src/search/model-check/node.js';
import { type NodeIn, NoOpMessages } from '../../../src/search/model-check/reduction.js';

const nodes = ['n1', 'n2'];
const module = new URL('./responding-replica.js', import.meta.url);
const target = { name: 'responding', module } as unknown as Target;

describe('NoOpMessages', () => {
  let messages: Messages;
  let [sender, receiver]: NodeIn[] = [];
  const required = (node: NodeIn | undefined): NodeIn => node as NodeIn;

  beforeEach(async () => {
    messages = new Messages();
    const start = (await loadInstrumented(target, undefined)) as StartReplica;
    [sender, receiver] = nodes.map((node) => {
      const states = new NodeStates(node, { seed: '0', nodes, start, messages, options: {} });
      return { states, state: states.first.to };
    });
  });

  test('treats a request whose response is ignored as a no-op, until the sender can become receptive', () => {
    const noOps = new NoOpMessages(messages);
    const request = messages.number('n1', 'n2', { type: 'request' });
    expect(noOps.has(required(receiver), request, required(sender))).toBe(true);
    expect(noOps.discardFalseAssumptions()).toBe(0);
    // Now the sender turns out to be able to reach a state in which it handles the response.
    required(sender).states.step(required(sender).state, messages.number('n2', 'n1', { type: 'open' }), 0);
    expect(noOps.discardFalseAssumptions()).toBe(1);
    expect(noOps.has(required(receiver), request, required(sender))).toBe(false);
    expect(noOps.discardFalseAssumptions()).toBe(0);
  });

  test('does not treat a message as a no-op if it changes its receiver, now or later', () => {
    const noOps = new NoOpMessages(messages);
    const opening = messages.number('n1', 'n2', { type: 'open' });
    expect(noOps.has(required(receiver), opening, required(sender))).toBe(false);
    const response = messages.number('n1', 'n2', { type: 'response' });
    // The previous step showed that the receiver can be opened.
    expect(noOps.has(required(receiver), response, required(sender))).toBe(false);
  });
});
