import type { PlannedClient, PlannedOperation } from '../../api/plan.js';
import { SettingsError } from '../../run/settings.js';

const USAGE =
  'Separate clients with commas, and the operations of one client with "then", as in "write x then read x, write x at n2".';

/** Multi-key operations, for which there is no notation. */
const multiKey: readonly string[] = ['txn', 'multi-read'];

/** Operations that take no value. Each of the others gets a unique number. */
const valueless = /^(read|open|inspect|delete)/;

/**
 * Parses the operations to model check. For example, `write x then read x, write x at n2` describes two clients, the
 * first of which has two operations. The nth client connects to the nth node, unless `at` names another one.
 * @param known the operations that the workload supports
 * @throws SettingsError if the text is invalid
 */
export function parseOperations(
  text: string,
  nodes: readonly string[],
  known: readonly string[],
): readonly PlannedClient[] {
  let writes = 0;
  const parse = (source: string, client: number): PlannedOperation => {
    const [, f = '', key, chosenNode] =
      /^([\w-]+)(?:\s+(\S+?))?(?:\s+at\s+(\S+))?$/.exec(source.trim()) ?? [];
    if (f === '') throw new SettingsError(`Cannot parse operation "${source.trim()}". ${USAGE}`);
    const possible = known.filter((name) => !multiKey.includes(name));
    if (known.includes(f) && !possible.includes(f)) {
      throw new SettingsError(
        `Operation "${f}" accesses several keys, but only single-key operations can be model checked.`,
      );
    }
    if (!possible.includes(f)) {
      throw new SettingsError(
        `Unknown operation "${f}" in this workload. Available: ${possible.join(', ') || 'no single-key operations'}. ${USAGE}`,
      );
    }
    if (key === undefined) throw new SettingsError(`Operation "${source.trim()}" has no key. ${USAGE}`);
    const node = chosenNode ?? nodes[client % nodes.length] ?? '';
    if (!nodes.includes(node))
      throw new SettingsError(`Unknown node "${node}". Available: ${nodes.join(', ')}.`);
    const value = valueless.test(f) ? null : ++writes;
    return { atMs: 0, node, f, key, value };
  };
  return text
    .split(',')
    .map((client, index) => ({ operations: client.split(/\sthen\s/).map((source) => parse(source, index)) }));
}
