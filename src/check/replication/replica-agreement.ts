import type { Anomaly } from '../../api/checker.js';
import type { Findings } from '../../api/define-checker.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/format-json.js';
import type { History } from '../../history/operation.js';
import { type Inspection, inspectionsOf } from '../core/inspection.js';
import { Witness } from '../core/witness.js';
import { nodesNotInspected } from './final-versions.js';

/** The value that a replica holds of a key at the end; `null` if it does not know the key. */
interface Look {
  readonly inspection: Inspection;
  readonly value: Value;
}

/**
 * Checks that all replicas hold the same at the end, whatever kinds of objects these are. Except for registers, it is
 * unknown which operation produced a value.
 */
export function replicaAgreement({ operations }: History): Findings {
  const inspections = inspectionsOf(operations);
  const keys = new Set(inspections.flatMap(({ values }) => [...values.keys()]));
  const anomalies: Anomaly[] = [];
  let checked = 0;
  for (const key of keys) {
    const looks = inspections
      .filter(({ elsewhere }) => !elsewhere.has(key))
      .map((inspection) => ({ inspection, value: inspection.values.get(key) ?? null }));
    if (looks.length < 2) continue;
    checked += looks.length;
    const divergence = divergenceAmong(key, looks);
    if (divergence) anomalies.push(divergence);
  }
  const nodes = new Set(operations.flatMap(({ node }) => node ?? []));
  return { anomalies, checked, ...unseen(nodesNotInspected({ nodes, inspections })) };
}

/** Returns why nothing is proven if some nodes have not said at the end what they hold. */
export function unseen(nodes: readonly string[]): Pick<Findings, 'why'> {
  return nodes.length > 0 ? { why: `Of ${nodes.join(', ')} nobody knows what they hold in the end.` } : {};
}

function divergenceAmong(key: string, looks: readonly Look[]): Anomaly | undefined {
  const texts = looks.map(({ value }) => formatJson(value));
  const [one] = looks;
  const other = looks[texts.findIndex((text) => text !== texts[0])];
  if (!one || !other) return undefined;
  const facts = { here: one.value, there: other.value, values: new Set(texts).size, replicas: looks.length };
  return {
    ...new Witness()
      .add(one.inspection.operation, other.inspection.operation)
      .anomaly({ kind: 'diverged-replicas', guarantee: 'convergence', facts }),
    key,
  };
}
