import type { Anomaly, Relation } from '../../src/api/anomaly.js';
import { type Guarantee, violationOf } from '../../src/api/checker.js';
import { Explainer, type Narrative } from '../../src/api/explainer.js';
import type { Claim, GuaranteeResult, Verdict } from '../../src/api/verdict.js';
import { groupBy } from '../../src/base/collections.js';
import { showText } from '../../src/base/escape.js';
import { humanize } from '../../src/base/format.js';
import { enumerate, plainText, say, type Sentence, strong } from '../../src/base/sentence.js';
import { withoutVariants } from '../../src/check/pipeline/hierarchy.js';
import { anomalyDescriptions } from '../../src/check/pipeline/registry.js';
import { keysOf, showKey } from '../../src/history/describe.js';
import type { History } from '../../src/history/operation.js';
import type { RunRecord } from '../../src/run/record.js';
import { inSentence, titleOf } from './guarantees.js';

/** An anomaly in words, without any formatting. */
export interface AnomalyExplanation {
  /** Title, such as `Read your writes violated on x`. */
  readonly headline: string;
  /** Description of the anomaly, and why the guarantee forbids it. */
  readonly sentence: Sentence;
  /** Reason why one version is older than another, where the explanation depends on it. */
  readonly order?: Sentence | undefined;
  /** Reason for each relation between two operations, in the anomaly's order. */
  readonly relations: readonly { readonly relation: Relation; readonly reason: Sentence }[];
}

/**
 * Explains an anomaly in words that somebody tired can follow.
 * @param history the one in which it was found
 */
export function explainAnomaly(anomaly: Anomaly, history: History): AnomalyExplanation {
  const { kind, text } = anomaly;
  const words = text === undefined ? anomalyDescriptions.get(kind) : undefined;
  const explainer = new Explainer(anomaly, history, words);
  const explanation =
    text === undefined ? words?.explain(explainer) : { sentence: say`${showText(text, 1000)}` };
  return {
    headline:
      (anomaly.headline && showText(anomaly.headline)) ??
      words?.headline(keysInHeadline(explainer), anomaly) ??
      ownHeadline(anomaly),
    ...(explanation ?? untold(explainer)),
    relations: anomaly.relations.map((relation) => ({ relation, reason: reasonFor(relation, explainer) })),
  };
}

/**
 * Returns the title of an anomaly that a project's own checker found: `Seat sold twice: x` after its kind, or `One
 * passenger a seat violated on x` where the checker names no kind.
 */
function ownHeadline({ kind, guarantee, key }: Anomaly): string {
  const isNamed = kind !== violationOf(guarantee);
  if (isNamed) return humanize(kind) + (key === undefined ? '' : `: ${showKey(key)}`);
  return `${titleOf(guarantee)} violated${key === undefined ? '' : ` on ${showKey(key)}`}`;
}

function keysInHeadline({ anomaly, operations, object }: Explainer): string {
  if (anomaly.key !== undefined) return showKey(anomaly.key);
  const keys = new Set(
    operations.flatMap((operation) => (operation.f === 'multi-read' ? [] : keysOf(operation))),
  );
  if (keys.size === 0) return object;
  if (keys.size > 4) return `${keys.size} keys`;
  return enumerate([...keys].map((key) => showKey(key)))
    .map(({ text }) => text)
    .join('');
}

/** Explains an anomaly that does not have the operations expected for its kind, as in a verdict of another version. */
function untold(explainer: Explainer): Narrative {
  const operations = explainer.operations.slice(0, 6).map((operation) => explainer.whose(operation));
  const title = titleOf(explainer.anomaly.guarantee);
  return {
    sentence:
      operations.length > 0
        ? say`${enumerate(operations)}: ${strong(`together they contradict ${inSentence(title)}.`)}`
        : say`${strong(`The history contradicts ${inSentence(title)}.`)}`,
  };
}

function reasonFor({ from, to, reason }: Relation, explainer: Explainer): Sentence {
  const [first, second] = [explainer.operation(from), explainer.operation(to)];
  if (!first || !second) return say`${reason}`;
  switch (reason) {
    case 'session order':
      return say`Same client: ${explainer.whose(first)} came before its ${explainer.what(second)}.`;
    case 'wr':
      return say`${explainer.whose(second)} returned what ${explainer.whose(first)} had written.`;
    case 'real time':
      return say`${explainer.whose(first)} ended (${explainer.at(first.completedAt)}) before ${explainer.whose(second)} began (${explainer.at(second.invokedAt)}).`;
    case 'rw':
      return say`${explainer.whose(first)} shows a version older than that of ${explainer.whose(second)}.`;
    case 'ww':
      return say`A client that had to know ${explainer.whose(first)} returned ${explainer.whose(second)}: so that came later.`;
    case 'same read':
      return say`${explainer.what(first)} and ${explainer.what(second)} are seen by one read.`;
  }
}

/** Explains how a promise was broken, by its smallest anomaly; empty where there is none. */
export function proofWords({ anomalies: [first] }: GuaranteeResult, { history }: RunRecord): string {
  return first ? plainText(explainAnomaly(first, history).sentence) : '';
}

/** All anomalies of one kind, whichever guarantees they violate. */
export interface AnomalyGroup {
  /** The smallest anomaly, which is shown first. */
  readonly anomaly: Anomaly;
  /** All anomalies in the verdict. Those that several guarantees report for the same operations are listed once. */
  readonly anomalies: readonly Anomaly[];
  /** Minimum number of anomalies that were found; the verdict does not list all of them. */
  readonly count: number;
  /** True if one of the guarantees was promised or required. */
  readonly claimed: boolean;
  /** True if one was required by the user, and the target promised none of them. */
  readonly isOnlyRequired: boolean;
  readonly guarantees: readonly Guarantee[];
}

/** Groups the anomalies of a verdict by kind: broken promises first, and the smallest anomaly first in each group. */
export function anomalyGroups(verdict: Verdict): AnomalyGroup[] {
  const kinds = new Map<
    string,
    {
      anomalies: Map<string, Anomaly>;
      counts: number[];
      claims: Claim[];
      guarantees: Guarantee[];
    }
  >();
  for (const { anomalies, anomalyCount, claim, guarantee } of verdict.results) {
    const ofKind = groupBy(anomalies, ({ kind }) => kind);
    for (const [kind, members] of ofKind) {
      let group = kinds.get(kind);
      if (!group) kinds.set(kind, (group = { anomalies: new Map(), counts: [], claims: [], guarantees: [] }));
      for (const member of members) {
        const operations = [...member.operations].sort((a, b) => a - b).join();
        if (!group.anomalies.has(operations)) group.anomalies.set(operations, member);
      }
      // Where a guarantee has anomalies of one kind only, its count is that of the kind.
      group.counts.push(ofKind.size === 1 ? anomalyCount : members.length);
      if (claim) group.claims.push(claim);
      group.guarantees.push(guarantee);
    }
  }
  return [...kinds.values()]
    .map(({ anomalies, counts, claims, guarantees }) => {
      const sorted = [...anomalies.values()].sort((a, b) => a.operations.length - b.operations.length);
      return {
        anomaly: sorted[0] as Anomaly,
        anomalies: sorted,
        count: Math.max(sorted.length, ...counts),
        claimed: claims.length > 0,
        isOnlyRequired: claims.length > 0 && claims.every(({ required }) => required),
        guarantees: withoutVariants(guarantees),
      };
    })
    .sort(
      (a, b) =>
        Number(b.claimed) - Number(a.claimed) ||
        (isCycle(a.anomaly) && isCycle(b.anomaly) ? sizeOf(a) - sizeOf(b) : 0),
    );
}

/** Returns whether an anomaly is a cycle of transactions, of which the shortest says most. */
const isCycle = ({ facts }: Anomaly): boolean => 'steps' in facts;
const sizeOf = ({ anomaly }: AnomalyGroup): number => anomaly.operations.length;
