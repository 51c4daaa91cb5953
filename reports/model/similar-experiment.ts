import type { RunRecord } from '../../src/run/record.js';

/** For each kind of anomaly, an experiment that shows only that anomaly in a small simulation. */
export const similarExperiments: { readonly [kind: string]: string | undefined } = {
  'broken-word': 'ML14',
  'causality-violation': 'LA7',
  'diverged-log': 'SL1-log',
  'diverged-replicas': 'SL9a',
  'double-booking': 'ML4',
  'duplicate-id': 'SL12-ids',
  'foreign-row': 'SL12',
  'long-fork': 'SL7-fork',
  'lost-element': 'SL1-elements',
  'lost-increment': 'SL1-counter',
  'lost-update': 'TX1',
  'lost-write': 'SL1',
  'non-monotonic-read': 'LA1-back',
  'read-skew': 'TX5',
  'read-skew-in-time': 'TX7',
  'read-your-writes-violation': 'LA1',
  'resurrected-element': 'ML10',
  'returned-record': 'ML2-delete',
  'stale-element': 'OFF1',
  'stale-read': 'SL10a',
  'stale-token-accepted': 'SL11',
  'surplus-increment': 'ML13',
  'too-stale-read': 'LA9',
  'transaction-fork': 'TX4',
  'two-holders': 'SL11-overlap',
  'uninformed-overwrite': 'ML1',
  'user-write-missed': 'LA5',
  'wrong-total': 'TX3',
};

/**
 * For kinds of anomalies that no experiment checks for, such as those of queues, an experiment with the same root
 * cause.
 */
export const relatedExperiments: { readonly [kind: string]: string | undefined } = {
  'aborted-message': 'LL22',
  'duplicate-item': 'ML13',
  'duplicate-message': 'ML13',
  'inconsistent-offsets': 'SL1-log',
  'lost-item': 'SL1-elements',
  'lost-message': 'SL1-log',
  'unseen-message': 'SL1-log',
  'write-skew': 'TX2',
};

/**
 * Returns the command of an experiment that shows a kind of anomaly step by step. Returns undefined if there is none,
 * or if the run is itself a simulation or an experiment.
 */
export function similarExperiment({ clusterKind, experiment }: RunRecord, kind: string): string | undefined {
  const name = similarExperiments[kind] ?? relatedExperiments[kind];
  if (name === undefined || clusterKind === 'simulation' || experiment !== undefined) return undefined;
  return `npx splitbrain experiment ${name}`;
}
