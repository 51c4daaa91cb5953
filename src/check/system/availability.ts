import { z } from 'zod';
import { defineChecker } from '../../api/checker.js';
import { formatCount, formatPercent } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import { QUORUM_READERS } from '../../history/event.js';
import { INSPECT, isServed, type Operation } from '../../history/operation.js';

/** Returns whether a client of the workload invoked an operation, as opposed to the harness. */
export const isWorkloadOperation = ({ final, f, process }: Operation): boolean =>
  !final && f !== INSPECT && process < QUORUM_READERS;

/**
 * Availability: at least a given share of the workload's operations is served, faults or not. This is yield in the terms of
 * Fox and Brewer, "Harvest, yield, and scalable tolerant systems", HotOS 1999.
 */
export const availability = defineChecker({
  guarantee: 'availability',
  title: 'Availability',
  meaning: 'At least the required share of operations is served.',
  parameters: {
    minAvailability: {
      schema: z.number().min(0).max(1),
      option: '--min-availability <share>',
      notation: 'share',
      help: 'share of operations that must be served, such as 0.9 or 90%; less is a failure',
    },
  },
  what: 'operations of the workload',
  find(history, { minAvailability }) {
    if (minAvailability === undefined) {
      return { anomalies: [], checked: 0, why: 'No minimum was given; use --min-availability.' };
    }
    const operations = history.operations.filter(isWorkloadOperation);
    const unserved = operations.filter((operation) => !isServed(operation));
    const executed = operations.length;
    const facts = { served: executed - unserved.length, executed };
    const anomaly = {
      kind: 'low-availability',
      // One example only: campaigns group failures by the operations that they name.
      operations: unserved.slice(0, 1),
      facts: { ...facts, minAvailability },
    };
    return {
      anomalies: facts.served / executed < minAvailability ? [anomaly] : [],
      checked: executed,
      facts,
    };
  },
  anomalies: {
    /** Fewer operations were served than required. */
    'low-availability': {
      headline: () => 'Availability below the required minimum',
      explain(explainer) {
        const [served, executed, minimum] = ['served', 'executed', 'minAvailability'].map((name) =>
          Number(explainer.fact(name)),
        ) as [number, number, number];
        const [first] = explainer.operations;
        if (!first || !(executed > 0)) return undefined;
        const conclusion = `${formatPercent(served / executed)}, but ${formatPercent(minimum)} is required.`;
        return {
          sentence: say`The system served ${formatCount(served)} of ${formatCount(executed)} operations: ${strong(conclusion)} The first that it did not serve was ${explainer.whose(first)}.`,
        };
      },
    },
  },
});
