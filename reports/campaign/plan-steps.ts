import type { Plan } from '../../src/api/plan.js';
import { showName } from '../../src/base/escape.js';
import { formatDuration } from '../../src/base/format.js';
import { showKey, showValue } from '../../src/history/show-value.js';
import { describeFault } from '../run/words/describe-fault.js';

/** Maximum number of steps of a plan that is shown in full. */
const MAX_STEPS = 14;

/** Lists the steps of a small plan: `3.1 ms  client 0 at n2: write x=1`. Returns undefined for larger ones. */
export function planSteps({ clients, faults }: Plan): readonly string[] | undefined {
  const steps = [
    ...clients.flatMap(({ operations }, client) =>
      operations.map(({ atMs, node, f, key, value }) => {
        const argument = value === null ? '' : `=${showValue(value)}`;
        const what = key === undefined ? argument.slice(1) : `${showKey(key)}${argument}`;
        return { atMs, text: `client ${client} at ${showName(node)}: ${f} ${what}` };
      }),
    ),
    ...faults.map((fault) => ({
      atMs: fault.atMs,
      text: `${describeFault(fault.kind, fault)}, for ${formatDuration(fault.durationMs * 1e6)}`,
    })),
  ].sort((a, b) => a.atMs - b.atMs);
  if (steps.length > MAX_STEPS) return undefined;
  return steps.map(({ atMs, text }) => `${formatDuration(atMs * 1e6)}  ${text.trimEnd()}`);
}
