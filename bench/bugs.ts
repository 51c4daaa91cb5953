import { availableParallelism } from 'node:os';
import { interruptible } from '../src/cli/interrupt.js';
import { currentCommit } from '../src/run/version.js';
import { targets } from '../targets/registry.js';
import { type Find, MAX_SEEDS, type Search } from './find-bug.js';
import { findBugs } from './find-bugs.js';
import type { Group, Measurement } from './group.js';
import { median } from './measure.js';

/** Number of campaigns per bug, each with different seeds, and how many of their failures are shrunk. */
const CAMPAIGNS = 5;
const SHRUNK = 3;
/** Goals for counterexamples: the median number of operations and faults across all bugs, and the time to shrink. */
const GOAL = { operations: 6, faults: 2, seconds: 30 } as const;

/** Number of processes. More than two would slow each other down. */
const WORKERS = Math.min(2, availableParallelism());

interface Bug {
  readonly target: string;
  readonly bug: string;
}

const bugs: readonly Bug[] = targets.flatMap(({ name: target, bugs: planted }) =>
  planted.map(({ name: bug }) => ({ target, bug })),
);

const nameOf = ({ target, bug }: Bug): string => `${target} ${bug}`;

/** The metrics of a counterexample. */
const metrics: readonly {
  readonly name: string;
  readonly of: (shrunk: NonNullable<Find['shrunk']>) => number;
  readonly format: (value: number) => string;
}[] = [
  { name: 'operations', of: ({ operations }) => operations, format: String },
  { name: 'faults', of: ({ faults }) => faults, format: String },
  { name: 'shrink time', of: ({ seconds }) => seconds, format: (seconds) => `${seconds.toFixed(1)} s` },
];

const columns = [
  'bug',
  'found',
  'seeds to find',
  ...metrics.map(({ name }) => name),
  'failures shrunk',
  'anomalies',
];

const medianAndMax = (numbers: readonly number[], format: (value: number) => string): string =>
  numbers.length === 0 ? '–' : `${format(median(numbers))}, max ${format(Math.max(...numbers))}`;

const shrunkOf = (finds: readonly Find[]) => finds.flatMap(({ shrunk }) => shrunk ?? []);

function rowOf(bug: Bug, results: readonly (Find | null)[]): string[] {
  const finds = findsIn(results);
  const shrunk = shrunkOf(finds);
  return [
    nameOf(bug),
    `${finds.length} of ${results.length}`,
    medianAndMax(
      finds.map(({ seeds }) => seeds),
      String,
    ),
    ...metrics.map(({ of, format }) => medianAndMax(shrunk.map(of), format)),
    String(shrunk.length),
    [...new Set(finds.map(({ kind }) => kind))].sort().join(', '),
  ];
}

/** Lists the missed goals. Each bug is represented by the median of its counterexamples. */
function shortfalls(findsByBug: ReadonlyMap<Bug, readonly Find[]>): string[] {
  const shrunk = [...findsByBug].filter(([, finds]) => shrunkOf(finds).length > 0);
  if (shrunk.length === 0) return [];
  const medianOf = (finds: readonly Find[], index: number): number =>
    median(shrunkOf(finds).map((metrics[index] as (typeof metrics)[number]).of));
  const [operations = 0, faults = 0] = [0, 1].map((index) =>
    median(shrunk.map(([, finds]) => medianOf(finds, index))),
  );
  const slow = shrunk.filter(([, finds]) => medianOf(finds, 2) >= GOAL.seconds).map(([bug]) => nameOf(bug));
  const unsound = shrunk.flatMap(([bug, finds]) =>
    shrunkOf(finds)
      .filter(({ withoutBug }) => withoutBug.length > 0)
      .map(
        ({ withoutBug }) => `${nameOf(bug)}: a shrunk plan fails without the bug: ${withoutBug.join(' ')}`,
      ),
  );
  return [
    ...unsound,
    ...(operations > GOAL.operations || faults > GOAL.faults
      ? [`the median counterexample has ${operations} operations and ${faults} faults`]
      : []),
    ...(slow.length > 0 ? [`${slow.join(', ')}: the median shrink time is ${GOAL.seconds} s or more`] : []),
  ];
}

/**
 * Measures how quickly campaigns find each planted bug and how far its failures shrink, for the table in
 * `docs/planted-bugs.md`. It is slow, so it runs only on request. Results are cached per commit, and Ctrl-C prints
 * those collected so far.
 */
export const bugsGroup: Group = {
  names: bugs.map(nameOf),
  optIn: true,
  isMarkdown: true,
  async measure(isWanted): Promise<Measurement> {
    const wanted = bugs.filter((bug) => isWanted(nameOf(bug)));
    // Run one campaign per bug first, so that an interrupted benchmark still covers every bug.
    const searches = Array.from({ length: CAMPAIGNS }, (_, campaign) =>
      wanted.map((bug): Search => ({ ...bug, campaign, shrinks: campaign < SHRUNK })),
    ).flat();
    const results = new Map<string, (Find | null)[]>(wanted.map((bug) => [nameOf(bug), []]));
    const resultsOf = (bug: Bug): (Find | null)[] => results.get(nameOf(bug)) ?? [];
    const file = `store/bench/bugs-${currentCommit()?.slice(0, 12) ?? 'no-commit'}.jsonl`;
    await interruptible((signal) =>
      findBugs(searches, { workers: WORKERS, file, signal }, (search, found) => {
        resultsOf(search).push(found);
        // Print each result immediately, because the full benchmark is slow.
        process.stderr.write(`${rowOf(search, resultsOf(search)).join('  ')}\n`);
      }),
    );
    const missed = wanted.flatMap((bug) => {
      const all = resultsOf(bug);
      const count = all.length - findsIn(all).length;
      if (all.length < CAMPAIGNS) return [`${nameOf(bug)}: ${all.length} of ${CAMPAIGNS} campaigns were run`];
      return count > 0 ? [`${nameOf(bug)}: ${count} campaigns did not find it in ${MAX_SEEDS} seeds`] : [];
    });
    const found = new Map(wanted.map((bug) => [bug, findsIn(resultsOf(bug))]));
    const table = [columns, ...wanted.map((bug) => rowOf(bug, resultsOf(bug)))];
    return { table, failures: [...missed, ...shortfalls(found)] };
  },
};

const findsIn = (results: readonly (Find | null)[]): Find[] => results.flatMap((found) => found ?? []);
