import { type AnomalyDescription, type Explainer, openingActor, theActor } from '../../api/explainer.js';
import { formatTimes } from '../../base/format.js';
import { enumerate, type Part, say, type Sentence, strong, valuePart } from '../../base/sentence.js';
import { showKey } from '../../history/describe.js';
import type { Operation } from '../../history/operation.js';
import type { CycleEdge } from './cycle-edge.js';

/** Maximum number of edges of a cycle that are explained. */
const MAX_EDGES = 8;

/** The facts of an anomaly as parts of sentences. */
class Facts {
  readonly explainer: Explainer;

  constructor(explainer: Explainer) {
    this.explainer = explainer;
  }

  has(name: string): boolean {
    return this.explainer.fact(name) !== null;
  }

  value(name: string): Part {
    return this.explainer.value(this.explainer.fact(name));
  }

  /** Returns the operation with a role that `explain` has verified or `has` has confirmed. */
  op(role: string): Operation {
    return this.explainer.operation(Number(this.explainer.fact(role))) as Operation;
  }

  /** `Client 3` or `client 3`, linked to the operation. */
  actor(role: string, format = theActor): Part {
    return { text: format(this.op(role)), operation: this.op(role).index };
  }

  /** `at 1.204 s`: when the client stopped waiting. */
  time(role: string): string {
    const { endedAt, invokedAt } = this.op(role);
    return `at ${this.explainer.at(Number.isFinite(endedAt) ? endedAt : invokedAt)}`;
  }

  /** `message 7 at offset 2`. */
  record(message = 'message', offset = 'offset'): Sentence {
    const where = this.has(offset) ? say` at offset ${this.value(offset)}` : [];
    return say`message ${this.value(message)}${where}`;
  }

  /** Says which operation showed that a message is at an offset. */
  source(role: string, message?: string, offset?: string): Sentence {
    const { f } = this.op(role);
    const operation = f === 'send' || f === 'poll' ? f : 'transaction';
    return say`${this.actor(role, openingActor)}'s ${operation}, completed ${this.time(role)}, shows ${this.record(message, offset)} of log ${this.explainer.key}`;
  }

  /** Says that a message was committed. */
  get sent(): Sentence {
    const outcome =
      this.op('send').type === 'ok' ? `acknowledged ${this.time('send')}` : 'with an unknown outcome';
    const polled = this.has('earlierPoll')
      ? say`, and ${this.actor('earlierPoll')} polled it ${this.time('earlierPoll')}`
      : [];
    return say`${this.actor('send', openingActor)} sent ${this.record()} to log ${this.explainer.key}, ${outcome}${polled}`;
  }

  /** Says how far a poll got without a message. */
  get missed(): Sentence {
    const reached = this.has('reached') ? say`offset ${this.value('reached')}` : 'the end';
    const committed = this.has('abortedPoll') ? 'committed poll' : 'poll';
    const polls = this.has('earlierPoll') ? 'final poll' : committed;
    return say`${this.actor('poll', openingActor)} reached ${reached} of that log ${this.time('poll')}, but no ${polls} returned message ${this.value('message')}`;
  }

  /** Says where a poll had to start. */
  get started(): Sentence {
    const [actor, { key }] = [this.actor('poll', openingActor), this.explainer];
    if (this.has('from')) return say`${actor} polled log ${key} from offset ${this.value('from')} and`;
    if (!this.has('after')) return say`${actor} rewound to the beginning of log ${key}, and its next poll`;
    return say`${actor} had polled log ${key} up to offset ${this.value('after')}, and its next poll`;
  }

  get skipped(): Sentence {
    const count = Number(this.explainer.fact('skipped'));
    const others = count > 1 ? ` and ${count - 1} more` : '';
    return say`${strong('it skipped')} message ${this.value('message')}${others}.`;
  }

  get backward(): Part {
    return strong(
      this.explainer.fact('isRepeated') === true
        ? 'the consumer received it twice.'
        : 'offsets must increase.',
    );
  }
}

/** Defines the explanation of an anomaly of one log that has operations in these roles. */
function explain(
  title: string,
  roles: readonly string[],
  sentence: (facts: Facts) => Sentence,
): AnomalyDescription {
  return {
    object: 'the log',
    headline: (key) => `${title} in log ${key}`,
    explain(explainer) {
      const isComplete =
        explainer.operations.length === explainer.anomaly.operations.length &&
        roles.every((role) => explainer.fact(role) !== null);
      return isComplete ? { sentence: sentence(new Facts(explainer)) } : undefined;
    },
  };
}

function explainCycle(title: string, conclusion: string): AnomalyDescription {
  return {
    object: 'the logs',
    headline: () => title,
    explain(explainer) {
      const { operations } = explainer;
      const edges = explainer.fact('edges') as readonly CycleEdge[] | null;
      if (edges?.length !== operations.length) return undefined;
      const name = (position: number): Part => ({
        text: `T${(position % operations.length) + 1}`,
        operation: (operations[position % operations.length] as Operation).index,
      });
      const names = operations
        .slice(0, MAX_EDGES + 1)
        .map((op, position) => say`${name(position)} (${theActor(op)})`);
      const steps = edges
        .slice(0, MAX_EDGES)
        .flatMap(({ type, key = '', message = null, next = null }, position) => {
          const [from, to] = [name(position), name(position + 1)];
          const sent = say`${from} sent ${explainer.value(message)} to log ${valuePart(showKey(key))}`;
          const reason = {
            ww: say`${sent} before ${to} sent ${explainer.value(next)}`,
            wr: say`${sent}, and ${to} polled it`,
            rt: say`${from} completed before ${to} began`,
          }[type];
          return say`${reason} (${from} –${type}→ ${to}). `;
        });
      const rest =
        edges.length > MAX_EDGES ? `${edges.length - MAX_EDGES} more dependencies lead back to T1. ` : '';
      return {
        sentence: say`Transactions ${enumerate(names)} form a cycle. ${steps}${rest}${strong(conclusion)}`,
      };
    },
  };
}

const reversedSends = (facts: Facts): Sentence =>
  say`${facts.actor('send', openingActor)} sent ${facts.value('otherMessage')} and then ${facts.value('message')} to log ${facts.explainer.key}. The first is at offset ${facts.value('otherOffset')} and the second at offset ${facts.value('offset')}: ${strong("the log reversed a producer's messages.")}`;

/** The explanation of each anomaly of logs. docs/logs.md maps the names to Jepsen's. */
export const logAnomalyWords = {
  'lost-message': explain(
    'Lost write',
    ['send', 'poll'],
    (facts) => say`${facts.sent}. ${facts.missed}: ${strong('it was lost.')}`,
  ),
  'unseen-message': explain(
    'Unseen write',
    ['send', 'poll'],
    (facts) => say`${facts.sent}. ${facts.missed}: ${strong('it is missing from the end of the log.')}`,
  ),
  'torn-transaction': explain(
    'Torn transaction',
    ['send', 'otherPoll', 'poll'],
    (facts) =>
      say`${facts.sent}. The same transaction sent ${facts.value('otherMessage')} to log ${valuePart(showKey(facts.explainer.fact('otherKey') as string))}, which ${facts.actor('otherPoll')} polled. ${facts.missed}: ${strong('only part of the transaction took effect.')}`,
  ),
  'unexpected-message': explain(
    'Message that nobody sent',
    ['poll'],
    (facts) => say`${facts.source('poll')}: ${strong('nobody sent it to that log.')}`,
  ),
  'future-message': explain(
    'Message polled before it was sent',
    ['poll', 'send'],
    (facts) =>
      say`${facts.source('poll')}. ${facts.actor('send', openingActor)} began to send it only at ${facts.explainer.at(facts.op('send').invokedAt)}: ${strong('it was polled before it was sent.')}`,
  ),
  'aborted-message': explain(
    'Aborted read (G1a)',
    ['send', 'poll'],
    (facts) =>
      say`${facts.source('poll')}, but ${facts.actor('send')}'s send of it failed ${facts.time('send')}: ${strong('a rejected or aborted message must never be visible.')}`,
  ),
  'precommitted-read': explain(
    'Precommitted read',
    ['poll'],
    (facts) =>
      say`${facts.actor('poll', openingActor)} sent ${facts.record()} to log ${facts.explainer.key} and polled it in the same transaction: ${strong('a message must not be visible before its transaction commits.')}`,
  ),
  'duplicate-message': explain('Duplicate message', ['source', 'otherSource'], (facts) => {
    const [sends, copies] = ['sends', 'copies'].map((name) =>
      formatTimes(Number(facts.explainer.fact(name))),
    );
    const hint =
      facts.explainer.anomaly.guarantee === 'offset-log'
        ? ' To allow duplicates, check at-least-once instead.'
        : '';
    return say`${facts.source('source')}. ${facts.source('otherSource', 'otherMessage', 'otherOffset')}: ${strong(`it was sent ${sends} but is in the log ${copies}.`)}${hint}`;
  }),
  'inconsistent-offsets': explain(
    'Inconsistent offsets',
    ['source', 'otherSource'],
    (facts) =>
      say`${facts.source('source')}. ${facts.source('otherSource', 'otherMessage', 'otherOffset')}: ${strong('an offset holds only one message.')}`,
  ),
  'nonmonotonic-send': explain('Non-monotonic send', ['previous', 'send'], reversedSends),
  'int-nonmonotonic-send': explain('Non-monotonic send within a transaction', ['send'], reversedSends),
  'inserted-message': explain(
    'Message inserted before a polled offset',
    ['poll', 'send'],
    (facts) =>
      say`${facts.source('poll', 'otherMessage', 'otherOffset')}. ${facts.actor('send', openingActor)} began a send after that, which put ${facts.record()}: ${strong('a log grows only at its end.')}`,
  ),
  'nonmonotonic-poll': explain(
    'Non-monotonic poll',
    ['poll'],
    (facts) => say`${facts.started} returned ${facts.record()} ${facts.time('poll')}: ${facts.backward}`,
  ),
  'int-nonmonotonic-poll': explain(
    'Non-monotonic poll within an operation',
    ['poll'],
    (facts) => say`${facts.source('poll')} after offset ${facts.value('after')}: ${facts.backward}`,
  ),
  'poll-skip': explain(
    'Poll skip',
    ['source', 'poll'],
    (facts) =>
      say`${facts.source('source')}. ${facts.started} started at offset ${facts.value('next')} ${facts.time('poll')}: ${facts.skipped}`,
  ),
  'int-poll-skip': explain(
    'Poll skip within an operation',
    ['source', 'poll'],
    (facts) =>
      say`${facts.source('source')}. ${facts.actor('poll', openingActor)} polled offset ${facts.value('after')} and then offset ${facts.value('next')} ${facts.time('poll')}: ${facts.skipped}`,
  ),
  'log-g0': explainCycle(
    'Write cycle (G0) in logs',
    'Their messages are interleaved. Kafka allows this; to allow it, check only offset-log.',
  ),
  'log-g1c': explainCycle(
    'Circular information flow (G1c) in logs',
    'None of them can have committed first.',
  ),
} satisfies Record<string, AnomalyDescription>;
