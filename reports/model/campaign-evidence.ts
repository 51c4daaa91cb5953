// Aggregates the evidence of a campaign across its cells.

import { groupBy } from '../../src/base/collections.js';
import { showText } from '../../src/base/escape.js';
import { formatCount } from '../../src/base/format.js';
import {
  type Evidence,
  faultEvidenceName,
  impliedIn,
  insufficientEvidence,
} from '../../src/search/campaign/evidence.js';
import type { Outcomes, Tally } from '../../src/search/campaign/tally.js';
import { present, withCount } from './phrases.js';

/** The evidence for one claim across all cells. */
export interface EvidenceRow {
  readonly name: string;
  /** Number of cases checked in all cells together. */
  readonly total: number;
  /** The cell with the least evidence. */
  readonly least: Evidence & { readonly cell: string };
  /** True if some cell has too little evidence for this claim and for every claim that implies it. */
  readonly isInsufficient: boolean;
  /** A claim that implies this one in the cell with the least evidence. Most seeds then check only that claim. */
  readonly impliedBy?: string;
}

/** How often a kind of fault was injected, and how many client operations overlapped it. */
export interface FaultRow {
  readonly kind: string;
  readonly injected: number;
  readonly operations: number;
}

/** Returns the evidence for each claim, least evidence first and implied claims last. */
export function evidenceRows({ cells }: Tally): EvidenceRow[] {
  const entries = Object.entries(cells).flatMap(([cell, { evidence }]) => {
    const insufficient = insufficientEvidence(evidence);
    return Object.entries(evidence)
      .filter(([, { kind }]) => kind === undefined)
      .map(([name, { observed, required }]) => ({
        name,
        counts: { cell, observed, required },
        isInsufficient: insufficient.includes(name),
      }));
  });
  const rows = [...groupBy(entries, ({ name }) => name)].map(([name, members]): EvidenceRow => {
    const counts = members.map((member) => member.counts);
    const least = counts.reduce((a, b) => (a.observed <= b.observed ? a : b));
    const isInsufficient = members.some((member) => member.isInsufficient);
    const impliedBy = isInsufficient ? undefined : impliedIn(cells[least.cell]?.evidence ?? {}, name);
    const total = counts.reduce((sum, { observed }) => sum + observed, 0);
    return { name, total, least, isInsufficient, ...(impliedBy !== undefined && { impliedBy }) };
  });
  return rows.sort(
    (a, b) => Number(!!a.impliedBy) - Number(!!b.impliedBy) || a.least.observed - b.least.observed,
  );
}

/** Explains why cells are unknown: the first unknown seed of each, and any activity below its threshold. */
export function describeGaps(cells: Tally['cells']): string[] {
  const hasSeveral = Object.keys(cells).length > 1;
  return Object.entries(cells).flatMap(([cell, { firstUnknown, evidence, invalid }]) => {
    const shortfalls = Object.entries(evidence)
      .filter(
        ([, { observed, required, kind }]) => invalid === 0 && kind === 'activity' && observed < required,
      )
      .map(
        ([name, { observed, required }]) =>
          `Too few ${name}: ${formatCount(observed)}, but a pass needs ${formatCount(required)}. Run one seed with splitbrain test to see the errors. If faults are the cause, use fewer or shorter ones, or change the thresholds (--min-success, --min-executed, --min-during-faults).`,
      );
    return present([
      firstUnknown && `Seed ${firstUnknown.seed} is unknown: ${firstUnknown.why}`,
      ...shortfalls,
    ]).map((sentence) => showText(hasSeveral ? `${cell}: ${sentence}` : sentence, 600));
  });
}

/** Returns the number of operations in a cell that overlapped a kind of fault. */
export const operationsDuring = ({ evidence }: Outcomes, kind: string): number =>
  evidence[faultEvidenceName(kind)]?.observed ?? 0;

/** Returns the faults of a campaign, rarest first. */
export function faultRows({ cells, faults }: Tally): FaultRow[] {
  const rows = Object.entries(faults).map(([kind, injected]) => {
    const operations = Object.values(cells).reduce((sum, cell) => sum + operationsDuring(cell, kind), 0);
    return { kind, injected, operations };
  });
  return rows.sort((a, b) => a.injected - b.injected);
}

/** Lists the faults of a campaign: `Faults: kill 12×, partition 340×.` Returns undefined if there are none. */
export function describeCampaignFaults(tally: Tally): string | undefined {
  const counts = faultRows(tally).map(({ kind, injected }) => withCount(kind, injected));
  return counts.length === 0 ? undefined : `Faults: ${counts.join(', ')}.`;
}
