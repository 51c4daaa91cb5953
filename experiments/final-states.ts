import type { History } from 'splitbrain';

/** Returns the final state of each replica: its values by key, without versions. Keys without a value are absent. */
export function finalStates({ operations }: History): readonly Readonly<Record<string, unknown>>[] {
  return operations
    .filter(({ f, type, final }) => f === 'inspect' && type === 'ok' && final)
    .map(({ output }) =>
      Object.fromEntries(
        Object.entries(output as Record<string, { value: unknown }>)
          .map(([key, { value }]) => [key, value] as const)
          .sort(([a], [b]) => (a < b ? -1 : 1)),
      ),
    );
}

/** Returns whether all replicas have the same final state, and it is not empty. */
export function replicasAgree(history: History): boolean {
  const states = finalStates(history).map((state) => JSON.stringify(state));
  return states.length > 1 && states[0] !== '{}' && new Set(states).size === 1;
}

/** Returns whether the final states of two replicas differ. */
export function replicasDiffer(history: History): boolean {
  return new Set(finalStates(history).map((state) => JSON.stringify(state))).size > 1;
}
