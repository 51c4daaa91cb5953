import type { AnomalyKind } from '../../api/anomaly.js';
import type { Checker, CheckSettings } from '../../api/checker.js';
import { defineRegisterChecker, type RegisterCheckerDefinition } from '../register/register-checker.js';
import type { Registers } from '../register/registers.js';
import { type CausalAnalysis, causalAnalysis } from './analysis.js';
import { isPlainlySequential } from './plain-order.js';
import { type CausalFindings, withSmallestWitnesses } from './smallest-witnesses.js';
import { traceOf } from './trace.js';

/** Description of the chances to fail that all causal guarantees have. */
export const WHAT_COUNTS = 'reads of keys that some other session writes';

/** A checker that uses only session order and reads-from. */
export interface CausalCheckerDraft<Kind extends AnomalyKind = AnomalyKind> extends Omit<
  RegisterCheckerDefinition<Kind>,
  'what' | 'find'
> {
  readonly find: (
    analysis: CausalAnalysis,
    settings: CheckSettings,
    registers: Registers,
  ) => Omit<CausalFindings, 'checked'>;
}

/**
 * Makes a checker of the causal order of a history, which is computed once for all such checkers. Its guarantee must
 * follow from sequential consistency.
 */
export function defineCausalChecker<Kind extends AnomalyKind = never>({
  find,
  ...draft
}: CausalCheckerDraft<Kind>): Checker {
  return defineRegisterChecker<Kind>({
    ...draft,
    what: WHAT_COUNTS,
    find: withSmallestWitnesses((registers, settings) => {
      const { checked } = traceOf(registers);
      if (isPlainlySequential(registers)) return { anomalies: [], checked };
      const analysis = causalAnalysis(registers);
      if (!analysis) return { anomalies: [], checked, why: TOO_MANY_SESSIONS };
      return { ...find(analysis, settings, registers), checked };
    }),
  });
}

const TOO_MANY_SESSIONS =
  'It has too many sessions: what comes before and after each write, twelve bytes for each session, would not fit into 1 GiB.';
