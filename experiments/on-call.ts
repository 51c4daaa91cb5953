import { type History, observationOf, type Operation, type Rule } from 'splitbrain';

/** Returns the registers that a transaction has read. */
const registersReadBy = ({ output }: Operation): readonly string[] =>
  (output as readonly (readonly [name: string, doctor: string, register: string | null])[]).flatMap(
    ([name, , register]) => (name === 'r' ? [String(register)] : []),
  );

/** Returns the transactions that have read the registers of both doctors of a shift. */
const looksAtShift = ({ operations }: History): readonly Operation[] =>
  operations.filter(
    (operation) =>
      operation.f === 'txn' && operation.type === 'ok' && registersReadBy(operation).length === 2,
  );

/** Both doctors of a shift have left, each because the other one was still there. */
export const nobodyOnCall = observationOf('a doctor is needed, and nobody is on call', (history) =>
  looksAtShift(history).filter((one) => registersReadBy(one).every((register) => register.startsWith('off'))),
);

/** The rule that this never happens. */
export const alwaysOnCall: Rule = { ...nobodyOnCall, checked: (history) => looksAtShift(history).length };
