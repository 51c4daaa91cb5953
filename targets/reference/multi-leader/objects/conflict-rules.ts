import { mergeThreeWay } from '../../parts/three-way-merge.js';
import { compareWrites, type Write } from '../write.js';

/** A rule that says what a register holds of several writes that did not know of each other. */
export interface ConflictRule {
  readonly summary: string;
  /**
   * Makes one value of all concurrent writes, which come in the order in which they arrived. If the result depends on that
   * order, leaders differ.
   */
  readonly resolve: (concurrent: readonly Write[], nodes: readonly string[]) => unknown;
}

/** Merges two values of concurrent writes to one. It may be called for the same two more than once, on each leader. */
export type MergeValues = (one: unknown, other: unknown) => unknown;

/** Returns a rule that merges two values at a time. */
export const pairwise = (summary: string, merge: MergeValues): ConflictRule => ({
  summary,
  resolve: (concurrent) => concurrent.map(({ value }) => value).reduce(merge),
});

const newestOf = (writes: readonly Write[]): Write =>
  writes.reduce((one, other) => (compareWrites(one, other) > 0 ? one : other));

const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
const partsOf = (value: unknown): readonly string[] => textOf(value).split('/');

/** Merges texts by what each has changed since its client opened the page, in the order in which the writes come. */
function mergedTexts(writes: readonly Write[]): unknown {
  const [first, ...others] = writes;
  if (others.length === 0) return first?.value;
  let [text, since] = [textOf(first?.value ?? ''), first];
  for (const other of others) {
    // The older write began from the older text, which is more likely to be common to both.
    if (since && compareWrites(other, since) < 0) since = other;
    text = mergeThreeWay(textOf(since?.base ?? ''), text, textOf(other.value));
  }
  return text;
}

/** All rules for concurrent writes of a register, beside the two that compare writes with everything that ever came. */
export const conflictRules = {
  'keep-all': {
    summary: 'all stay, reads show the newest, and open shows all to whoever wants to save',
    resolve: (concurrent) => newestOf(concurrent).value,
  },
  'highest-leader': {
    summary: 'the one of the leader with the highest number stays',
    resolve: (concurrent, nodes) => {
      const rank = ({ origin }: Write): number => nodes.indexOf(origin);
      return concurrent.reduce((one, other) => (rank(other) > rank(one) ? other : one)).value;
    },
  },
  merge: pairwise('their values are joined, in alphabetical order', (one, other) =>
    [...new Set([...partsOf(one), ...partsOf(other)])].sort().join('/'),
  ),
  concatenate: pairwise(
    'their values are joined as they arrive, which differs between leaders',
    (one, other) => `${textOf(one)}/${textOf(other)}`,
  ),
  average: pairwise(
    'the mean of two numbers at a time, which for three depends on their order',
    (one, other) => (Number(one) + Number(other)) / 2,
  ),
  longest: pairwise(
    'the longer text, and of equally long ones the first that came, which differs between leaders',
    (one, other) => (textOf(other).length > textOf(one).length ? other : one),
  ),
  'three-way': {
    summary: 'their changes since the common version are merged, in the order of their times',
    resolve: (concurrent) => mergedTexts([...concurrent].sort(compareWrites)),
  },
  'three-way-by-arrival': {
    summary: 'the same in the order in which they arrive, on which the text may depend',
    resolve: mergedTexts,
  },
} as const satisfies Readonly<Record<string, ConflictRule>>;

/** Name of such a rule. */
export type ConflictRuleName = keyof typeof conflictRules;
