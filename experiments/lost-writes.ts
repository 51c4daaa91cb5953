import type { History, Operation, Traces } from 'splitbrain';

/**
 * Returns the acknowledged writes that were lost according to the durability checker. The experiment must name that
 * guarantee.
 */
export function lostWrites({ operations }: History, { verdict }: Traces): readonly Operation[] {
  const { anomalies } = verdict.results.find(({ guarantee }) => guarantee === 'durability') ?? {};
  if (!anomalies) throw new Error('An experiment about lost writes must name durability.');
  return anomalies.flatMap(({ key, facts }) =>
    operations.filter(
      (operation) => operation.f === 'write' && operation.key === key && operation.input === facts['lost'],
    ),
  );
}
