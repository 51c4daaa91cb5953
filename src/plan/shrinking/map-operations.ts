import type { Plan, PlannedOperation } from '../../api/plan.js';

/**
 * Returns a plan with each operation changed, or removed where `change` returns undefined. A conditional operation
 * (`ifFound`) is removed together with the operation before it, whose result it depends on.
 */
export function mapOperations(
  plan: Plan,
  change: (operation: PlannedOperation) => PlannedOperation | undefined,
): Plan {
  return {
    ...plan,
    clients: plan.clients.map((client) => {
      let wasRemoved = false;
      const operations = client.operations.flatMap((operation) => {
        const changed = wasRemoved && operation.ifFound ? undefined : change(operation);
        wasRemoved = changed === undefined;
        return changed ?? [];
      });
      return { ...client, operations };
    }),
  };
}
