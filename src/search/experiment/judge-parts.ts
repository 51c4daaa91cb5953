import { unsupportedOperations } from '../../api/checker.js';
import type { Verdict } from '../../api/verdict.js';
import { checkClaims } from '../../check/pipeline/pipeline.js';
import { checkerFor, type PipelineOptions } from '../../check/pipeline/run-checkers.js';
import { joinVerdicts } from '../../check/pipeline/verdict.js';
import { registerOperations } from '../../check/register/register-checker.js';
import type { Value } from '../../history/event.js';
import type { History, Operation } from '../../history/operation.js';

/**
 * Judges a history in which some keys are registers and others are changed by statements. The checkers of registers
 * refuse histories with operations that they do not know. Each statement names the keys that it changes, so the other
 * keys are judged without the statements.
 */
export function checkParts(history: History, options: PipelineOptions): Verdict {
  const registers = registerPart(history);
  if (!registers) return checkClaims(history, options);
  const isOfRegisters = (guarantee: PipelineOptions['guarantees'][number]): boolean =>
    checkerFor(guarantee, options.model).operations === registerOperations;
  const ofRegisters = options.guarantees.filter(isOfRegisters);
  const ofAll = options.guarantees.filter((guarantee) => !isOfRegisters(guarantee));
  const about = (guarantees: PipelineOptions['guarantees']): PipelineOptions => ({
    ...options,
    guarantees,
    claims: options.claims.filter(({ guarantee }) => guarantees.includes(guarantee)),
  });
  // The states that replicas revealed are about all keys, so they do not fit this part.
  const { groundTruth: _, ...withoutTruth } = about(ofRegisters);
  if (ofRegisters.length === 0) return checkClaims(history, options);
  const apart = checkClaims(registers, withoutTruth);
  return ofAll.length === 0 ? apart : joinVerdicts(checkClaims(history, about(ofAll)), apart);
}

/** Returns the part of a history about keys that were only read and written; undefined where all keys are such. */
function registerPart(history: History): History | undefined {
  const statements = new Set(unsupportedOperations(registerOperations, history));
  if (statements.size === 0) return undefined;
  const changed = new Set(history.operations.flatMap(({ f, key }) => (statements.has(f) && key) || []));
  // A row's key begins with the name of its table.
  const isRegister = (key: string): boolean => !changed.has(key) && !changed.has(key.split('/')[0] as string);
  const operations = history.operations.flatMap((operation): Operation[] => {
    const { f, key, output } = operation;
    if (f === 'inspect') return [{ ...operation, output: pick(output, isRegister) }];
    return !statements.has(f) && key !== undefined && isRegister(key) ? [operation] : [];
  });
  return { ...history, operations };
}

function pick(value: Value, isWanted: (key: string) => boolean): Value {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).filter(([key]) => isWanted(key)));
}
