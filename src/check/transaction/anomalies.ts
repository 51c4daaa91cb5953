import { type AnomalyDescription, type Explainer, openingActor, theActor } from '../../api/explainer.js';
import { say, type Sentence, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import type { CycleKind } from './cycle-kind.js';
import { tellCycle } from './cycle-story.js';
import type { OddReadKind } from './judgement.js';

/** Tells an odd read of one transaction, or of two. */
const odd = (
  headline: (key: string) => string,
  tell: (explainer: Explainer, read: Operation, other: Operation) => Sentence,
  needs: 1 | 2 = 1,
): AnomalyDescription => ({
  object: 'the object',
  headline,
  explain(explainer) {
    const read = explainer.operations.at(-1);
    const [other] = explainer.operations;
    if (!read || !other || explainer.operations.length < needs) return undefined;
    return { sentence: tell(explainer, read, other) };
  },
});

const valueIn = (explainer: Explainer): Sentence =>
  say`${explainer.value(explainer.fact('value'))} in ${explainer.key}`;

const oddReads: { readonly [kind in OddReadKind]: AnomalyDescription } = {
  /** G1a: a read shows a value of a transaction that failed. */
  'aborted-read': odd(
    (key) => `Value of a failed transaction read in ${key}`,
    (explainer, read, failed) =>
      say`${openingActor(read)} read ${valueIn(explainer)}. ${openingActor(failed)} had written it in a transaction that failed: ${strong('it never existed')} (G1a).`,
    2,
  ),
  /** A committed transaction has built on the result of a failed one. */
  'dirty-update': odd(
    (key) => `Change of a failed transaction kept in ${key}`,
    (explainer, read, writer) =>
      say`${openingActor(read)} read ${valueIn(explainer)}, although its transaction had failed, and after it what ${theActor(writer)} had written: ${strong('a committed change was built on one that never existed')}.`,
    2,
  ),
  /** G1b: a read shows an object as it was in the middle of another transaction. */
  'intermediate-read': odd(
    (key) => `Unfinished transaction seen in ${key}`,
    (explainer, read, source) =>
      say`${openingActor(read)} read ${explainer.key}, and the last change there was ${explainer.value(explainer.fact('value'))}. But ${theActor(source)} wrote more to it in the same transaction: ${strong('half of it was seen')} (G1b).`,
    2,
  ),
  /** A read shows a value that nobody wrote. */
  'garbage-read': odd(
    (key) => `Value of unknown origin in ${key}`,
    (explainer, read) =>
      say`${openingActor(read)} read ${valueIn(explainer)}: ${strong('nobody has written it')}.`,
  ),
  /** A read shows an element twice that was written once. */
  'repeated-element': odd(
    (key) => `Element twice in ${key}`,
    (explainer, read) =>
      say`${openingActor(read)} read ${explainer.key}, and ${explainer.value(explainer.fact('value'))} was in it twice: ${strong('it was written once')}.`,
  ),
  /** Two reads show a list with different elements at the same place. */
  'incompatible-order': odd(
    (key) => `Two reads of ${key} contradict each other`,
    (explainer, read, other) =>
      say`${openingActor(other)} and ${theActor(read)} read ${explainer.key} with different elements at the same place: ${strong('no order of changes explains both')}.`,
    2,
  ),
  /** A transaction read what it wrote only later. */
  'future-read': odd(
    (key) => `${key} read before it was written`,
    (explainer, read) =>
      say`${openingActor(read)} read ${valueIn(explainer)}, and wrote it only later in the same transaction: ${strong('it saw the future')}.`,
  ),
  /** A read shows an append without the previous append of the same transaction before it. */
  'reordered-appends': odd(
    (key) => `Appends of one transaction out of order in ${key}`,
    (explainer, read, writer) =>
      say`${openingActor(read)} read ${valueIn(explainer)}, but not after the element that ${theActor(writer)} had appended just before it in the same transaction: ${strong('an append was lost or reordered')}.`,
  ),
  /** A read does not reflect the earlier writes of its own transaction. */
  'internal-inconsistency': odd(
    (key) => `A transaction did not see its own write to ${key}`,
    (explainer, read) =>
      say`${openingActor(read)} changed ${explainer.key} and then read it in the same transaction: ${strong('the result does not reflect its own write')}.`,
  ),
  /** A transaction read an object twice, and the second read does not follow from the first one and its own changes. */
  'non-repeatable-read': odd(
    (key) => `${key} changed within a transaction`,
    (explainer, read) =>
      say`${openingActor(read)} read ${explainer.key} in a transaction, and the result does not follow from what it had read and written there before: ${strong('the data changed under it')}.`,
  ),
};

const cycle = (headline: string, meaning: string): AnomalyDescription => ({
  headline: () => headline,
  explain: tellCycle(meaning),
});

const cycles: { readonly [kind in CycleKind]: AnomalyDescription } = {
  /** Transactions overwrote each other. */
  'write-cycle': cycle('Writes of transactions are mixed', 'their writes got mixed.'),
  /** Transactions read from each other. */
  'circular-information': cycle(
    'Transactions have read from each other',
    'they have read what was not committed yet.',
  ),
  /** Two transactions changed the same object without knowing of each other. */
  'lost-update': cycle('An update was lost', 'one of them did not start from the other one’s result.'),
  /** A transaction saw a part of another one. */
  'read-skew': cycle('A transaction has seen a part of another one', 'what was read never existed together.'),
  /** Two transactions changed the same object, and one of them had not seen the other. */
  'write-conflict': cycle(
    'Two transactions have changed the same at once',
    'who changes what another one has changed must have seen all that it did.',
  ),
  /** Two transactions disagree about which of two others came first. */
  'transaction-fork': cycle(
    'Transactions have seen two different pasts',
    'they have seen two different pasts.',
  ),
  /** Two transactions each missed what the other one changed. */
  'write-skew': cycle(
    'Transactions have not seen each other’s changes',
    'run one after the other, one of them would have seen what the other had done.',
  ),
  /** Two transactions each missed rows that the other one inserted. */
  phantom: cycle(
    'Transactions have not seen each other’s rows',
    'run one after the other, one of them would have selected what the other had inserted.',
  ),
  'write-cycle-in-session': cycle(
    'Writes of a session took effect in the wrong order',
    'the order in which they took effect is not that of the session.',
  ),
  'write-cycle-in-time': cycle(
    'Writes took effect in the wrong order',
    'the order in which they took effect is not that in which they ran.',
  ),
  'circular-information-in-session': cycle(
    'A session has read what followed from its own later work',
    'something was read before it was written.',
  ),
  'circular-information-in-time': cycle(
    'A transaction has read what was written later',
    'something was read before it was written.',
  ),
  'read-skew-in-session': cycle(
    'A session has missed what it knew',
    'its later transactions went back in time.',
  ),
  'read-skew-in-time': cycle(
    'A transaction has missed an earlier one',
    'the order in which they took effect is not that in which they ran.',
  ),
  'transaction-fork-in-session': cycle(
    'Sessions have seen two different pasts',
    'they have seen two different pasts.',
  ),
  'transaction-fork-in-time': cycle(
    'Transactions have seen two different pasts, in real time',
    'they have seen two different pasts.',
  ),
  'write-skew-in-session': cycle(
    'Transactions fit into no order that sessions follow',
    'no order of transactions explains all sessions.',
  ),
  'write-skew-in-time': cycle(
    'Transactions fit into no order that real time follows',
    'the order in which they took effect is not that in which they ran.',
  ),
};

/** How each kind of anomaly of transactions is told. */
export const isolationAnomalies: { readonly [kind in OddReadKind | CycleKind]: AnomalyDescription } = {
  ...oddReads,
  ...cycles,
};
