import type { QuorumFigures, Service } from '../../src/search/experiment/measure-quorums.js';

/** Names of the columns in which quorums are compared. */
export const columns = [
  ' w',
  ' r',
  'writes done',
  'reads done',
  'a write takes',
  'a read takes',
  'stale reads',
];

/** Returns the share of operations that were answered, from 0 to 1. */
export const answeredShare = ({ asked, answered }: Service): number => (asked === 0 ? 0 : answered / asked);

/** Returns the share of answered reads that were stale, from 0 to 1. */
export const staleShare = ({ stale, reads }: QuorumFigures): number =>
  reads.answered === 0 ? 0 : stale / reads.answered;

/** Formats a share as a percentage. Only nothing is 0 %, and only everything 100 %. */
export function inPercent(share: number): string {
  if (share === 0 || share === 1) return `${share * 100} %`;
  const percent = share * 100;
  return `${Math.min(99.9, Math.max(0.1, percent)).toFixed(1)} %`;
}

const duration = ({ medianMs }: Service): string =>
  medianMs === undefined ? '–' : `${medianMs.toFixed(1)} ms`;

/** Returns the cells of a row. */
export const cellsOf = (figures: QuorumFigures): readonly string[] => [
  String(figures.w),
  String(figures.r),
  inPercent(answeredShare(figures.writes)),
  inPercent(answeredShare(figures.reads)),
  duration(figures.writes),
  duration(figures.reads),
  inPercent(staleShare(figures)),
];
