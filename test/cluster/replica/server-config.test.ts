import { describe, expect, test } from 'vitest';
import { ConfigError, parseServerConfig } from '../../../src/cluster/replica/server-config.js';

const good = {
  id: 'n1',
  nodes: { n1: '127.0.0.1:7001', n2: '127.0.0.1:7002' },
  dataDir: 'data',
  module: 'replica.js',
};

describe('parseServerConfig', () => {
  test('parseServerConfig fills in the defaults', () => {
    expect(parseServerConfig(JSON.stringify(good))).toEqual({
      id: 'n1',
      nodes: new Map([
        ['n1', { host: '127.0.0.1', port: 7001 }],
        ['n2', { host: '127.0.0.1', port: 7002 }],
      ]),
      listen: { host: '127.0.0.1', port: 7001 },
      dataDir: 'data',
      module: 'replica.js',
      options: {},
    });
  });

  test('parseServerConfig accepts every field', () => {
    const given = { ...good, listen: '0.0.0.0:9', options: { w: 2 } };
    expect(parseServerConfig(JSON.stringify(given))).toMatchObject({
      listen: { host: '0.0.0.0', port: 9 },
      options: { w: 2 },
    });
  });

  test.each<[what: string, json: string, message: RegExp]>([
    ['invalid JSON', '{', /is not JSON/],
    ['an array', '[]', /must be an object; got \[\]/],
    ['an unknown field', JSON.stringify({ ...good, port: 1 }), /unknown fields: port\. Known: id, nodes/],
    ['no id', JSON.stringify({ ...good, id: undefined }), /"id" must be a nonempty string.*got nothing/],
    ['an unknown id', JSON.stringify({ ...good, id: 'n9' }), /"id" is n9, which is not among.*n1, n2/],
    ['no nodes', JSON.stringify({ ...good, nodes: ['n1'] }), /"nodes" must be an object/],
    ['a bad address', JSON.stringify({ ...good, nodes: { n1: 'x' } }), /"nodes\.n1": "x" is not an address/],
    ['a number as address', JSON.stringify({ ...good, listen: 80 }), /"listen" must be an address.*got 80/],
    [
      'an empty data directory',
      JSON.stringify({ ...good, dataDir: '' }),
      /"dataDir" must be a nonempty string.*got ""/,
    ],
    ['no module', JSON.stringify({ ...good, module: null }), /"module" must be a nonempty string.*got null/],
    ['invalid options', JSON.stringify({ ...good, options: 1 }), /"options" must be an object; got 1/],
  ])('parseServerConfig rejects %s', (_what, json, message) => {
    expect(() => parseServerConfig(json)).toThrow(ConfigError);
    expect(() => parseServerConfig(json)).toThrow(message);
  });
});
