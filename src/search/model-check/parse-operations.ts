import type { PlannedClient, PlannedOperation } from '../../api/plan.js';
import { SettingsError } from '../../run/settings.js';

const HOW =
  'Write the operations of different clients with commas between them, and those of one client with "then": "write x then read x, write x at n2".';

/** Operations on several keys at once, for whose values there is no notation. */
const ofSeveralKeys: readonly string[] = ['txn', 'multi-read'];

/** Operations without a value of their own. All others get a number that no other one has. */
const valueless = /^(read|open|inspect|delete)/;

/**
 * Reads the operations of a small case, such as `write x then read x, write x at n2`: two clients, of which the first has two
 * operations. A client speaks to the node of its own number, unless `at` names another one.
 * @param nodes names of the nodes
 * @param known operations that clients can invoke
 * @throws SettingsError if the text says something else
 */
export function parseOperations(
  text: string,
  nodes: readonly string[],
  known: readonly string[],
): readonly PlannedClient[] {
  let writes = 0;
  const parse = (words: string, client: number): PlannedOperation => {
    const [, f = '', key, place] = /^([\w-]+)(?:\s+(\S+?))?(?:\s+at\s+(\S+))?$/.exec(words.trim()) ?? [];
    if (f === '') throw new SettingsError(`"${words.trim()}" is no operation. ${HOW}`);
    const possible = known.filter((one) => !ofSeveralKeys.includes(one));
    if (known.includes(f) && !possible.includes(f)) {
      throw new SettingsError(`"${f}" is about several keys, and only operations on one key can be tried.`);
    }
    if (!possible.includes(f)) {
      throw new SettingsError(
        `There is no operation "${f}" in this workload. There are: ${possible.join(', ') || 'none on one key'}. ${HOW}`,
      );
    }
    if (key === undefined) throw new SettingsError(`"${words.trim()}" names no key. ${HOW}`);
    const node = place ?? nodes[client % nodes.length] ?? '';
    if (!nodes.includes(node)) {
      throw new SettingsError(`There is no node ${node}. Nodes: ${nodes.join(', ')}.`);
    }
    const value = valueless.test(f) ? null : ++writes;
    return { atMs: 0, node, f, key, value };
  };
  return text
    .split(',')
    .map((client, index) => ({ operations: client.split(/\sthen\s/).map((words) => parse(words, index)) }));
}
