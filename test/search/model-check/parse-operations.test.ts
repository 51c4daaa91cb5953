import { describe, expect, test } from 'vitest';
import { parseOperations } from '../../../src/search/model-check/parse-operations.js';

const nodes = ['n1', 'n2'];
const parse = (text: string) => parseOperations(text, nodes, ['read', 'write', 'multi-read']);

describe('parseOperations', () => {
  test('reads clients with their operations', () => {
    const clients = parse('write x then read x, write y at n1, read x');
    const told = clients.map(({ operations }) =>
      operations.map(({ f, key, value, node }) => `${f} ${key} ${JSON.stringify(value)} ${node}`),
    );
    expect(told).toEqual([['write x 1 n1', 'read x null n1'], ['write y 2 n1'], ['read x null n1']]);
  });

  test.each([
    ['', '"" is no operation'],
    ['write', 'names no key'],
    ['multi-read x', 'is about several keys'],
    ['cas x', 'There is no operation "cas" in this workload. There are: read, write.'],
    ['write x at n9', 'There is no node n9. Nodes: n1, n2.'],
    ['write x read x', 'is no operation'],
  ])('refuses "%s" and says why', (text, why) => {
    expect(() => parse(text)).toThrow(why);
  });
});
