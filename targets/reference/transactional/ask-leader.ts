import type { Body } from 'splitbrain/replica';
import type { Gather } from '../parts/gather.js';

/** Asks a leader. `done` gets its answer, or undefined if none has come in time. */
export function askLeader(
  gather: Gather,
  leader: string,
  request: { readonly type: string },
  requestTimeoutMs: number,
  done: (answer: Body | undefined) => void,
): void {
  const asked = { nodes: [leader], need: 1 };
  gather.ask(
    asked,
    request,
    requestTimeoutMs,
    () => asked,
    (answers) => done(answers?.[0]?.body),
  );
}
