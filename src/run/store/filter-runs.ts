import type { RunSummary } from './run-summary.js';

/** A search among runs. Empty fields match every run. */
export interface RunFilter {
  /** Words that must all occur in the run's names, settings or anomalies. */
  readonly words: string;
  readonly target: string;
  readonly workload: string;
  /** `true`, `false`, `unknown`, or `none` for runs that were not judged. */
  readonly verdict: string;
  /** Kind of an anomaly that the run showed. */
  readonly anomaly: string;
  readonly seed: string;
  readonly cluster: string;
  /** First and last day, such as `2026-01-31`, both included. */
  readonly from: string;
  readonly to: string;
  /** `kept` for runs that a campaign has kept, `alone` for all others. */
  readonly origin: string;
}

export const noFilter: RunFilter = {
  words: '',
  target: '',
  workload: '',
  verdict: '',
  anomaly: '',
  seed: '',
  cluster: '',
  from: '',
  to: '',
  origin: '',
};

/** Returns the runs that match a filter, in their order. */
export function filterRuns(runs: readonly RunSummary[], filter: RunFilter): RunSummary[] {
  const words = filter.words.toLowerCase().split(/\s+/).filter(Boolean);
  const isOneOf = (wanted: string, ...values: readonly string[]): boolean =>
    wanted === '' || values.includes(wanted);
  return runs.filter((run) => {
    const day = dayOf(run.startedAt);
    return (
      isOneOf(filter.target, run.target) &&
      isOneOf(filter.workload, run.workload) &&
      isOneOf(filter.cluster, run.cluster) &&
      isOneOf(filter.seed, run.seed) &&
      isOneOf(filter.verdict, verdictName(run)) &&
      isOneOf(filter.anomaly, ...anomaliesOf(run)) &&
      isOneOf(filter.origin, run.campaign === undefined ? 'alone' : 'kept') &&
      (filter.from === '' || day >= filter.from) &&
      (filter.to === '' || day <= filter.to) &&
      (words.length === 0 || holdsAll(run, words))
    );
  });
}

/** Returns the day of a time in UTC, as in the names of runs: `2026-01-31`. */
export function dayOf(at: number): string {
  return new Date(at).toISOString().slice(0, 10);
}

/** Returns `true`, `false` or `unknown`, or `none` where the run was not judged. */
export function verdictName({ verdict }: RunSummary): string {
  return verdict ? String(verdict.valid) : 'none';
}

/** Lists the kinds of all anomalies that a run showed. */
export function anomaliesOf({ verdict }: RunSummary): readonly string[] {
  return verdict ? [...verdict.broken, ...verdict.allowed] : [];
}

function holdsAll(run: RunSummary, words: readonly string[]): boolean {
  const { path, target, workload, seed, cluster, options, bugs, verdict } = run;
  const texts = [path, target, workload, seed, cluster, ...options, ...bugs, ...anomaliesOf(run)];
  const text = [...texts, ...(verdict?.faults ?? [])].join('\n').toLowerCase();
  return words.every((word) => text.includes(word));
}
