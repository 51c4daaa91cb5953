import type { GuaranteeResult } from '../../../src/api/verdict.js';
import { plainText } from '../../../src/base/sentence.js';
import type { RunRecord } from '../record.js';
import { explainAnomaly } from './explain-anomaly.js';

/** Explains how a promise was broken, by its smallest anomaly; empty where there is none. */
export function proofWords({ anomalies: [first] }: GuaranteeResult, { history }: RunRecord): string {
  return first ? plainText(explainAnomaly(first, history).sentence) : '';
}
