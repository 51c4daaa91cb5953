import type { Client, Completion, Session } from './target.js';

/** Makes a client whose operations are carried out by the cluster, which calls the target's own functions. */
export function functionClient({ process }: Session): Client {
  return {
    invoke({ f, key, value, node }, ask, done) {
      ask(node, { type: f, key, value, process }, (answer) =>
        done(
          answer.kind === 'reply'
            ? (answer.body['completion'] as Completion)
            : { type: 'info', value, error: { kind: answer.kind } },
        ),
      );
    },
  };
}
