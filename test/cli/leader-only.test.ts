// Tests a server of which only n2 serves clients, from the command line to the report.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readHistory } from '../../src/history/formats/jsonl.js';
import { splitbrain } from './splitbrain.js';

const server = `import { createServer } from 'node:http';
const [id, port, leader] = process.argv.slice(2);
let value = 'null';
createServer((request, response) => {
  const [, f, argument] = request.url.split('/');
  if (f === 'leader' || id !== 'n2') return response.writeHead(421).end(leader);
  if (f === 'write') value = argument;
  response.end(value);
}).listen(port, '127.0.0.1');`;

const target = `import { defineFault, defineTarget, Redirect, Refused, server, z } from 'splitbrain';
export const idle = defineFault({ kind: 'idle', inject: () => () => {} });
export default defineTarget({
  name: 'leader-only',
  options: z.object({ redirects: z.boolean().default(true) }),
  claims: ['linearizability'],
  nodes: server({
    command: ({ id, port, nodes }) => [process.execPath, 'server.mjs', id, port, nodes[1].address],
    leader: async ({ address }, { signal }) => (await fetch('http://' + address + '/leader', { signal })).text(),
  }),
  client({ url, options }) {
    async function call(path, signal) {
      const response = await fetch(url + path, { signal });
      if (response.ok) return response.json();
      throw options.redirects ? new Redirect(await response.text()) : new Refused('not the leader');
    }
    return {
      read: (_key, _value, { signal }) => call('/read', signal),
      write: (_key, value, { signal }) => call('/write/' + value, signal),
    };
  },
});`;

const cwd = mkdtempSync(join(tmpdir(), 'splitbrain-leader-'));
mkdirSync(join(cwd, 'node_modules'));
symlinkSync(join(import.meta.dirname, '../..'), join(cwd, 'node_modules/splitbrain'));
writeFileSync(join(cwd, 'server.mjs'), server);
writeFileSync(join(cwd, 'target.ts'), target);
afterAll(() => rmSync(cwd, { recursive: true }));

async function run(options: string) {
  const common =
    '--nodes 3 -O keys=1 --time-limit 2s --quiescence 0s --operation-timeout 10s --min-evidence 1 --seed 1';
  const { code, out, err } = await splitbrain(`test --target ./target.ts ${common} ${options}`.split(' '), {
    cwd,
  });
  expect(code, out + err).toBe(0);
  return out.replace(/\s+/g, ' ');
}

test(
  'with redirects, the history records the leader and that it served every operation',
  { timeout: 60_000 },
  async () => {
    const out = await run(
      '--faults idle --require-effect none --fault-interval 500ms --fault-duration 200ms',
    );
    const { operations, leaders = [] } = await readHistory(join(cwd, 'store/latest/history.jsonl'));
    expect(new Set(operations.map(({ type, node }) => `${type} ${node}`))).toEqual(new Set(['ok n2']));
    expect(new Set(operations.map(({ redirectedFrom }) => redirectedFrom))).toEqual(
      new Set(['n1', undefined, 'n3']),
    );
    expect(new Set(leaders.flatMap(({ leader }) => leader ?? []))).toEqual(new Set(['n2']));
    expect(out).toContain('Impact: 0 leader changes');
    expect(readFileSync(join(cwd, 'store/latest/index.html'), 'utf8')).toContain('Leader changes');
  },
);

test('without redirects, it passes, and the report suggests them', { timeout: 60_000 }, async () => {
  expect(await run('--faults none -o redirects=false')).toMatch(/Followers refused \d+ of \d+ .* Redirect/);
});
