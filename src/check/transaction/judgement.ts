import type { Value } from '../../history/event.js';
import type { Dependency } from './dependencies.js';

/** Reads that no history in Adya's model contains, so that every isolation level forbids them. */
export const impossibleReads = [
  'garbage-read',
  'repeated-element',
  'future-read',
  'internal-inconsistency',
  'reordered-appends',
  'incompatible-order',
] as const;

/** Reads that read committed forbids: the impossible ones, G1a and G1b. */
export const dirtyReads = ['aborted-read', 'dirty-update', 'intermediate-read', ...impossibleReads] as const;

/** Kinds of reads that no order of whole transactions can explain. */
export const oddReads = [...dirtyReads, 'non-repeatable-read'] as const;

export type OddReadKind = (typeof oddReads)[number];

/** A read that shows by itself, or together with another one, that something is wrong. */
export interface OddRead {
  readonly kind: OddReadKind;
  /** Number of the step that read. */
  readonly step: number;
  /** Number of another step that proves it: the write that was read, or a read of something else. */
  readonly other?: number;
  /** Element or value that should not have been read. */
  readonly value?: Value;
  /** True if a dirty read explains it, although its kind is otherwise impossible: another transaction overwrote the reader's write. */
  readonly isOverwritten?: true;
}

/** Levels of isolation, the weakest first. */
export const levels = [
  'read-uncommitted',
  'read-committed',
  'monotonic-atomic-view',
  'read-atomic',
  'cursor-stability',
  'causal',
  'parallel-snapshot',
  'prefix',
  'snapshot',
  'repeatable-read',
  'serializable',
] as const;

export type Level = (typeof levels)[number];

/** Cycles that prove that a history does not have a level of isolation. */
export interface GuaranteeResult {
  /** Cycles of dependencies. Each transaction would have to come before the next, and the last before the first. */
  readonly cycles: readonly (readonly Dependency[])[];
  /** Reason why the absence of cycles proves nothing, as a sentence; absent if it is a proof. */
  readonly why?: string;
}
