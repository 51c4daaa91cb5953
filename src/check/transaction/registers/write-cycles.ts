import { zeros } from '../../../base/int-list.js';
import { cyclesIn } from '../cycles.js';
import { Dependencies, type Dependency, OVERWRITES } from '../dependencies.js';
import { writes } from '../forbidden-cycles.js';
import { addOrder, type Order } from '../order-of-transactions.js';
import { type Transactions, WRITE } from '../transactions.js';
import { readsFrom } from './reads-from.js';

/**
 * Returns the write cycles (G0) among the acknowledged transactions of a register history. Read uncommitted allows stale and dirty
 * reads, so only a transaction that both reads and writes a register shows the version order: its write follows every version that it
 * read before, and precedes every other transaction's version that it reads afterward.
 */
export function writeCyclesIn(transactions: Transactions, order: Order): readonly (readonly Dependency[])[] {
  const { by, does, firstStep, names, object, operations } = transactions;
  const { source } = readsFrom(transactions);
  const graph = new Dependencies(operations.length);
  /** For each register, the current transaction's nearest write in the direction of the scan; stale entries belong to others. */
  const nearest = zeros(names.length).fill(-1);
  const visit = (step: number): void => {
    const register = object[step] as number;
    if (does[step] === WRITE) nearest[register] = step;
    const [version, own] = [source[step] as number, nearest[register] as number];
    const [reader, writer] = [by[step] as number, by[version] as number];
    if (version < 0 || by[own] !== reader) return;
    if (operations[reader]?.type !== 'ok' || operations[writer]?.type !== 'ok') return;
    if (own < step) graph.add(reader, writer, OVERWRITES, version);
    else graph.add(writer, reader, OVERWRITES, own);
  };
  const steps = firstStep.at(-1) as number;
  for (let step = 0; step < steps; step++) visit(step);
  nearest.fill(-1);
  for (let step = steps - 1; step >= 0; step--) visit(step);
  if (graph.edgeCount === 0) return [];
  const everyone = Int32Array.from(operations.keys());
  addOrder(graph, transactions, everyone, order);
  return cyclesIn(graph, everyone, writes);
}
