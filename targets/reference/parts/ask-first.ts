import type { RequestResult, SendRequest } from 'splitbrain';
import type { Body } from 'splitbrain/replica';

/** Asks the first of these nodes that can be reached, from the one at a position on. */
export function askFirst(
  nodes: readonly string[],
  request: Body,
  ask: SendRequest,
  done: (answer: RequestResult) => void,
  index = 0,
): void {
  ask(nodes[index] ?? '', request, (answer) => {
    if (answer.kind === 'refused' && index + 1 < nodes.length) askFirst(nodes, request, ask, done, index + 1);
    else done(answer);
  });
}
