import { type Body, ErrorCode } from 'splitbrain/replica';

/**
 * Why a coordinator gave up. `indefinite`: a write may have reached some replicas, and reads may still return it.
 * `not-there`: what was to be removed does not exist. `elsewhere`: this node has no replica of the key.
 */
export type Refusal = 'no-quorum' | 'indefinite' | 'starting' | 'too-busy' | 'not-there' | 'elsewhere';

/** The end of an operation, as its coordinator sees it. */
export type Outcome<T> =
  | { readonly ok: true; readonly result: T }
  | { readonly ok: false; readonly why: Refusal };

const refusals: Readonly<Record<Refusal, { code: number; text: string }>> = {
  'no-quorum': {
    code: ErrorCode.temporarilyUnavailable,
    text: 'too few replicas answered; nothing was written',
  },
  indefinite: {
    code: ErrorCode.timeout,
    text: 'too few replicas confirmed the write; it may have taken effect',
  },
  starting: { code: ErrorCode.temporarilyUnavailable, text: 'the node is starting' },
  'too-busy': { code: ErrorCode.temporarilyUnavailable, text: 'the keys kept changing while they were read' },
  'not-there': { code: ErrorCode.keyDoesNotExist, text: 'it is not there' },
  elsewhere: { code: ErrorCode.notSupported, text: 'another node has the key' },
};

/** Turns an outcome into the answer that a client gets. */
export const answerOf = <T>(outcome: Outcome<T>, inWords: (result: T) => Body): Body =>
  outcome.ok ? inWords(outcome.result) : { type: 'error', ...refusals[outcome.why] };
