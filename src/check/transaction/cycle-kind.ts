import { type Dependency, MISSES, OVERWRITES, PRECEDES, READS } from './dependencies.js';
import { ADD, REMOVE, type Transactions } from './transactions.js';

/** Kinds of cycles, each with its name in the literature (Adya 1999; Elle). */
export const cycleKinds = {
  'write-cycle': 'G0',
  'circular-information': 'G1c',
  'lost-update': 'P4',
  'read-skew': 'G-single',
  'write-conflict': 'G-single',
  'transaction-fork': 'G-nonadjacent',
  'write-skew': 'G2-item',
  phantom: 'G2',
} as const;

/** Orders without which a cycle would be none, as endings of its name here and in the literature. */
const endings = { session: 'process', time: 'realtime' } as const;

type Plain = keyof typeof cycleKinds;
/** The others have their names without any further order. */
type Ordered = Exclude<Plain, 'lost-update' | 'phantom' | 'write-conflict'>;

/** Name of a kind of cycle: `read-skew`, or `read-skew-in-session` if it needs the order of a session. */
export type CycleKind = Plain | `${Ordered}-in-${keyof typeof endings}`;

/** Returns the kind of a cycle, by the reasons for its steps. */
export function kindOfCycle(cycle: readonly Dependency[], transactions: Transactions): CycleKind {
  const { operations } = transactions;
  // If nobody has seen any of the orders of writes, they follow from reads that do not go together.
  const isDeduced = cycle.every(({ kind, because }) => kind === OVERWRITES && because !== undefined);
  const reasons = isDeduced ? cycle.flatMap(({ because = [] }) => because) : cycle;
  const ordered = reasons.filter(({ kind }) => kind === PRECEDES);
  const plain = isDeduced ? 'read-skew' : kindByMisses(cycle, transactions);
  if (ordered.length === 0 || plain === 'lost-update' || plain === 'phantom' || plain === 'write-conflict')
    return plain;
  const isOfSessions = ordered.every(({ from, to }) => operations[from]?.process === operations[to]?.process);
  return `${plain}-in-${isOfSessions ? 'session' : 'time'}`;
}

function kindByMisses(cycle: readonly Dependency[], { does, object }: Transactions): Plain {
  const kinds = cycle.map(({ kind }) => kind);
  const objects = new Set(cycle.map(({ step }) => object[step]));
  // Two writes of one object cannot both come first: each writer has missed the other one's write.
  const isUpdate = !kinds.includes(READS) && !kinds.includes(PRECEDES);
  const isOfRows = cycle.some(({ step }) => does[step] === ADD || does[step] === REMOVE);
  const isInterleaved = cycle.every(({ kind, because }) => kind === OVERWRITES && because === undefined);
  if (cycle.length === 2 && objects.size === 1 && isUpdate && !isOfRows && !isInterleaved)
    return 'lost-update';
  const misses = kinds.filter((kind) => kind === MISSES).length;
  if (misses === 0) return kinds.includes(READS) ? 'circular-information' : 'write-cycle';
  if (misses === 1) return kinds.includes(READS) || kinds.includes(PRECEDES) ? 'read-skew' : 'write-conflict';
  const isAdjacent = kinds.some(
    (kind, index) => kind === MISSES && kinds[(index + 1) % kinds.length] === MISSES,
  );
  if (!isAdjacent) return 'transaction-fork';
  return isOfRows && !kinds.includes(PRECEDES) ? 'phantom' : 'write-skew';
}

/** Returns the name of a kind of cycle in the literature, such as `G-single-process`. */
export function literatureName(kind: string): string | undefined {
  const [plain = '', order] = kind.split('-in-');
  const name = (cycleKinds as Readonly<Record<string, string>>)[plain];
  if (name === undefined || order === undefined) return name;
  return `${name}-${endings[order as keyof typeof endings]}`;
}
