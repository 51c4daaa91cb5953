import { showText } from '../../src/base/escape.js';
import { formatCount } from '../../src/base/format.js';
import {
  type Evidence,
  faultEvidenceName,
  impliedIn,
  insufficientEvidence,
} from '../../src/search/campaign/evidence.js';
import type { Tally } from '../../src/search/campaign/tally.js';

/** Evidence for one promise over all cells of a campaign. */
export interface EvidenceRow {
  readonly name: string;
  /** Number of chances to fail, in all cells together. */
  readonly all: number;
  /** The cell with the fewest chances. */
  readonly least: Evidence & { readonly cell: string };
  /** True if some cell has too little evidence, both for this guarantee and for every promise that implies it. */
  readonly isThin: boolean;
  /** A promise from which it follows in the cell with the fewest chances. Most seeds are then judged only by that one. */
  readonly impliedBy?: string;
}

/** Number of times that a kind of fault struck, and of client operations during such faults. */
export interface FaultRow {
  readonly kind: string;
  readonly struck: number;
  readonly operations: number;
}

/** Returns the evidence for each promise, the thinnest first, and those that follow from others last. */
export function evidenceRows({ cells }: Tally): EvidenceRow[] {
  const rows = evidenceByName(cells).flatMap((row): EvidenceRow[] => {
    if (row.least.kind !== undefined) return [];
    const impliedBy = row.isThin ? undefined : impliedIn(cells[row.least.cell]?.evidence ?? {}, row.name);
    return [impliedBy === undefined ? row : { ...row, impliedBy }];
  });
  const rank = ({ impliedBy }: EvidenceRow): number => (impliedBy === undefined ? 0 : 1);
  return rows.sort((a, b) => rank(a) - rank(b) || a.least.observed - b.least.observed);
}

/** Explains why cells are unknown, a sentence each: the first unknown seed, and activity that falls short. */
export function gapSentences(cells: Tally['cells']): string[] {
  const hasSeveral = Object.keys(cells).length > 1;
  return Object.entries(cells).flatMap(([cell, { firstUnknown, evidence, invalid }]) =>
    [
      ...(firstUnknown ? [`Seed ${firstUnknown.seed} is unknown: ${firstUnknown.why}`] : []),
      ...Object.entries(evidence)
        .filter(
          ([, { observed: met, required: needed, kind }]) =>
            invalid === 0 && kind === 'activity' && met < needed,
        )
        .map(
          ([name, { observed: met, required: needed }]) =>
            `Too few ${name}: ${formatCount(met)}, but a pass needs ${formatCount(needed)}. Run one seed with splitbrain test to see the errors. If faults are the cause, use fewer or shorter ones, or change the thresholds (--min-success, --min-executed, --min-during-faults).`,
        ),
    ].map((sentence) => showText(hasSeveral ? `${cell}: ${sentence}` : sentence, 600)),
  );
}

/** Returns the faults of a campaign, the rarest first. */
export function faultRows({ cells, faults }: Tally): FaultRow[] {
  const operations = new Map(evidenceByName(cells).map(({ name, all }) => [name, all]));
  const rows = Object.entries(faults).map(([kind, struck]) => ({
    kind,
    struck,
    operations: operations.get(faultEvidenceName(kind)) ?? 0,
  }));
  return rows.sort((a, b) => a.struck - b.struck);
}

/** Lists the faults of a campaign: `kill 12×, partition 340×`. */
export function faultWords(tally: Tally): string {
  return faultRows(tally)
    .map(({ kind, struck }) => `${kind} ${formatCount(struck)}×`)
    .join(', ');
}

function evidenceByName(cells: Tally['cells']): EvidenceRow[] {
  const rows = new Map<string, EvidenceRow>();
  for (const [cell, { evidence }] of Object.entries(cells)) {
    const thin = new Set(insufficientEvidence(evidence));
    for (const [name, entry] of Object.entries(evidence)) {
      const { observed: met } = entry;
      const known = rows.get(name);
      const least = known && known.least.observed <= met ? known.least : { cell, ...entry };
      const isThin = thin.has(name) || (known?.isThin ?? false);
      rows.set(name, { name, all: (known?.all ?? 0) + met, least, isThin });
    }
  }
  return [...rows.values()];
}
