import { completionOf } from './completion-of.js';
import type { Client } from './target.js';

/**
 * Makes a client that sends each operation to its node as `{ type, key, value }`, where `type` is the operation's name.
 * The answer's `value` is the result; an answer without one means that the operation succeeded.
 */
export function plainClient(): Client {
  return {
    invoke(operation, ask, done) {
      const { f, key, value, node } = operation;
      const body = { type: f, ...(key !== undefined && { key }), ...(value !== null && { value }) };
      ask(node, body, (answer) => done(completionOf(operation, answer)));
    },
  };
}
