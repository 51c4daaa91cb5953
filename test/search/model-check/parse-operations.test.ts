import { describe, expect, test } from 'vitest';
import { parseOperations } from '../../../src/search/model-check/parse-operations.js';

const nodes = ['n1', 'n2'];
const parse = (text: string) => parseOperations(text, nodes, ['read', 'write', 'multi-read']);

describe('parseOperations', () => {
  test('parses clients and their operations', () => {
    const clients = parse('write x then read x, write y at n1, read x');
    const described = clients.map(({ operations }) =>
      operations.map(({ f, key, value, node }) => `${f} ${key} ${JSON.stringify(value)} ${node}`),
    );
    expect(described).toEqual([['write x 1 n1', 'read x null n1'], ['write y 2 n1'], ['read x null n1']]);
  });

  test.each([
    ['', 'Cannot parse operation ""'],
    ['write', 'has no key'],
    ['multi-read x', 'accesses several keys'],
    ['cas x', 'Unknown operation "cas" in this workload. Available: read, write.'],
    ['write x at n9', 'Unknown node "n9". Available: n1, n2.'],
    ['write x read x', 'Cannot parse operation'],
  ])('rejects "%s" with an explanation', (text, message) => {
    expect(() => parse(text)).toThrow(message);
  });
});
