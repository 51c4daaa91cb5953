import fc from 'fast-check';
import type { OperationDraft, StepDraft, Workload } from 'splitbrain';
import { z } from 'zod';
import { uniqueValue } from './unique-value.js';

type QuestionAnswerOptions = {
  readonly keys: number;
  readonly asks: number;
  readonly answers: number;
  readonly together: number;
};

/**
 * Conversations: one client asks, another reads the question and answers, and listeners must not see the answer without
 * its question (Terry, "Replicated data consistency explained through baseball", CACM 2013; the example is Kleppmann's).
 * The two keys of a conversation are equal up to the `/`, so that a store can place them together.
 */
export const questionAnswer: Workload<QuestionAnswerOptions> = {
  name: 'question-answer',
  summary:
    'one asks, who has read the question answers, and others listen: together, or to one after the other',
  options: z.strictObject({
    keys: z.int().min(1).max(100).default(6).describe('number of conversations'),
    asks: z.number().min(0).max(1).default(0.2).describe('share of questions'),
    answers: z.number().min(0).max(1).default(0.3).describe('share of attempts to answer one'),
    together: z
      .number()
      .min(0)
      .max(1)
      .default(0.5)
      .describe(
        'share of listeners who ask one node for both question and answer, not for one after the other',
      ),
  }),
  operations: ['read', 'write', 'multi-read', 'inspect'],
  guarantees: [
    'read-your-writes',
    'monotonic-reads',
    'monotonic-writes',
    'writes-follow-reads',
    'consistent-prefix',
    'bounded-staleness',
    'durability',
    'convergence',
    'liveness',
    'integrity',
    'write-quorum',
    'pram',
    'causal-consistency',
    'causal-memory',
    'causal-convergence',
    'sequential-consistency',
    'linearizability',
  ],
  keyNames: (plain) => plain.flatMap((name) => [`${name}/question`, `${name}/answer`]),
  step: ({ nodeCount, keys, options }) => {
    const node = fc.nat({ max: nodeCount - 1 });
    const conversation = fc
      .nat({ max: keys.length / 2 - 1 })
      .map((at) => ({ question: keys[2 * at] as string, answer: keys[2 * at + 1] as string }));
    const step = (make: (keys: Conversation, one: number, other: number) => StepDraft) =>
      fc.tuple(conversation, node, node).map(([both, one, other]) => make(both, one, other));
    const listens = Math.max(0, 1 - options.asks - options.answers);
    return fc.oneof(
      { weight: share(options.asks), arbitrary: step(({ question }, at) => write(question, at)) },
      {
        weight: share(options.answers),
        arbitrary: step(({ question, answer }, one, other) => [
          read(question, one),
          { ...write(answer, other), ifFound: true },
        ]),
      },
      {
        weight: share(listens * options.together),
        arbitrary: step(({ question, answer }, at) => ({
          f: 'multi-read',
          node: at,
          value: { [question]: null, [answer]: null },
        })),
      },
      {
        weight: share(listens * (1 - options.together)),
        arbitrary: step(({ question, answer }, one, other) => [read(answer, one), read(question, other)]),
      },
    );
  },
};

interface Conversation {
  readonly question: string;
  readonly answer: string;
}

const share = (part: number): number => Math.round(part * 1000);

const read = (key: string, node: number): OperationDraft => ({ f: 'read', key, node });

const write = (key: string, node: number): OperationDraft => ({ f: 'write', key, node, value: uniqueValue });
