import type { Plan } from '../../src/api/plan.js';
import { showName } from '../../src/base/escape.js';

/** Tells the operations of a small plan as they are typed: `write x then read x, write x at n2`. */
export const operationsInWords = ({ clients, nodes }: Pick<Plan, 'clients' | 'nodes'>): string =>
  clients
    .map(({ operations }, client) =>
      operations
        .map(({ f, key = '', node }) => {
          const place = node === nodes[client % nodes.length] ? '' : ` at ${showName(node)}`;
          return `${showName(f)} ${showName(key)}${place}`;
        })
        .join(' then '),
    )
    .join(', ');
