import type { TransactionalBug } from './bugs.js';
import type { ReplicaOptions } from './options.js';

/** Rules that transactions of one level of isolation follow. */
export interface IsolationRules {
  /** True if each step is a transaction of its own. */
  readonly isEachStepAlone: boolean;
  /** Changes that a read sees, beside those of its own transaction. */
  readonly reads: 'uncommitted' | 'committed' | 'snapshot';
  /** True if a transaction locks what it reads until it ends. */
  readonly locksReads: boolean;
  /** True if a transaction locks what it changes as soon as it does; otherwise it does so when it commits. */
  readonly locksChanges: boolean;
  /** True if a commit is refused when something that the transaction read has changed. */
  readonly validatesReads: boolean;
  /** True if a change locks all rows that fulfil the same condition, so that nobody reads them meanwhile. */
  readonly locksConditions: boolean;
}

const locking: IsolationRules = {
  isEachStepAlone: false,
  reads: 'committed',
  locksReads: false,
  locksChanges: true,
  validatesReads: false,
  locksConditions: false,
};

const optimistic: IsolationRules = { ...locking, reads: 'snapshot', locksChanges: false };

/** Planted bugs by which transactions break a rule. */
const broken: Readonly<Partial<Record<TransactionalBug, Partial<IsolationRules>>>> = {
  'expose-uncommitted': { reads: 'uncommitted' },
  'read-without-lock': { locksReads: false },
  'lock-rows-only': { locksConditions: false },
  'skip-read-validation': { validatesReads: false },
};

type Level = Pick<ReplicaOptions, 'isolation' | 'conflicts'>;

/** Returns whether transactions of this level read the data of one moment. */
export const readsOneMoment = ({ isolation }: Pick<Level, 'isolation'>): boolean =>
  ['snapshot', 'serializable', 'strict-serializable'].includes(isolation);

/** Returns the rules of the level of isolation that the options name. */
export const isolationRules = (options: Level & Pick<ReplicaOptions, 'bugs'>): IsolationRules =>
  options.bugs.reduce((rules, bug) => ({ ...rules, ...broken[bug] }), rulesOf(options));

function rulesOf({ isolation, conflicts }: Level): IsolationRules {
  switch (isolation) {
    case 'none':
      return { ...locking, isEachStepAlone: true };
    case 'read-uncommitted':
      return { ...locking, reads: 'uncommitted' };
    case 'read-committed':
      return locking;
    case 'snapshot':
      return optimistic;
    default:
      return conflicts === 'locks'
        ? { ...locking, locksReads: true, locksConditions: true }
        : { ...optimistic, validatesReads: true, locksConditions: true };
  }
}
