import type { AnomalyKind, CheckSettings, Guarantee } from '../../api/checker.js';
import {
  type CheckerDefinition,
  defineChecker,
  type DefinedChecker,
  type Findings,
} from '../../api/define-checker.js';
import type { Parameters, ValuesOf } from '../../api/parameter.js';
import { impossibleRead } from './impossible-read.js';
import { type Registers, registersOf } from './registers.js';

/** Names of the operations on registers. `inspect` asks a replica for its own state. */
export const registerOperations = ['read', 'write', 'multi-read', 'inspect'] as const;

/** A checker of registers, which are extracted from a history once for all such checkers. */
export interface RegisterCheckerDraft<
  Name extends Guarantee = Guarantee,
  Kind extends AnomalyKind = AnomalyKind,
  Known extends Parameters = Parameters,
> extends Omit<CheckerDefinition<Name, Kind, Known>, 'find' | 'operations' | 'about'> {
  readonly find: (registers: Registers, settings: CheckSettings & ValuesOf<Known>) => Findings;
}

/** Makes a checker of registers. */
export function defineRegisterChecker<
  const Name extends Guarantee,
  Kind extends AnomalyKind = never,
  Known extends Parameters = Record<never, never>,
>({ find, ...draft }: RegisterCheckerDraft<Name, Kind, Known>): DefinedChecker<Name, Kind, Known> {
  return defineChecker<Name, Kind, Known>({
    ...draft,
    operations: registerOperations,
    dataTypes: ['register'],
    find: (history, settings) => find(registersOf(history), settings),
  });
}

/**
 * Makes a checker for a guarantee that restricts which version a read may return. A read whose value no write can
 * have produced returns no version at all, so it violates the guarantee too. `find` only has to examine the others.
 */
export function defineReadChecker<
  const Name extends Guarantee,
  Kind extends AnomalyKind = never,
  Known extends Parameters = Record<never, never>,
>({ find, ...draft }: RegisterCheckerDraft<Name, Kind, Known>): DefinedChecker<Name, Kind, Known> {
  return defineRegisterChecker<Name, Kind, Known>({
    ...draft,
    find(registers, settings) {
      const found = find(registers, settings);
      const impossible = registers.reads
        .filter(({ version }) => !version)
        .map(({ operation, register, value, write }) =>
          impossibleRead(draft.guarantee, operation, register, value, write),
        );
      return {
        ...found,
        anomalies: found.anomalies.concat(impossible),
        count: (found.count ?? found.anomalies.length) + impossible.length,
      };
    },
  });
}
