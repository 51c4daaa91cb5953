import { showText } from '../../base/escape.js';
import { formatCount } from '../../base/format.js';

interface Attempted {
  readonly kind: string;
  readonly failed?: { readonly count: number; readonly why: string };
}

/** Says that a fault failed, and why; undefined if it never did. */
export function describeFailedFault({ kind, failed }: Attempted): string | undefined {
  if (!failed) return undefined;
  return `The fault ${showText(kind, 30)} failed ${formatCount(failed.count)}×: ${showText(failed.why, 300)}`;
}
