import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { projectFolder } from '../examples/project-folder.js';
import { splitbrain } from './splitbrain.js';

describe('splitbrain report --serve', { timeout: 120_000 }, () => {
  let cwd: string;
  beforeAll(() => (cwd = mkdtempSync(join(tmpdir(), 'splitbrain-serve-'))));
  afterAll(() => rmSync(cwd, { recursive: true }));

  it.each(['SIGINT', 'SIGTERM'] as const)(
    'prints its address, serves requests, and exits on %s',
    async (signal) => {
      let page = '';
      const use = async (child: ChildProcess, text: string): Promise<void> => {
        const [address] = /^http:\/\/127\.0\.0\.1:\d+\/$/m.exec(text) ?? [];
        if (address === undefined || page !== '') return;
        page = 'asked';
        page = await (await fetch(address)).text();
        // A browser keeps its connection open, which must not prevent the server from exiting.
        child.kill(signal);
      };
      const { code, err } = await splitbrain(['report', '--serve', '--port', '0'], {
        cwd,
        during: (child) => {
          child.stdout?.on('data', (chunk: Buffer) => void use(child, chunk.toString()));
        },
      });
      expect(page).toContain('No runs yet');
      expect([code, err]).toEqual([0, 'store does not exist yet. Runs will appear once it does.\n']);
    },
  );

  it('compares runs of a custom target without its module', async () => {
    const store = readFileSync(join(import.meta.dirname, '../../examples/key-value/store.ts'), 'utf8');
    const project = projectFolder({ 'store.ts': store });
    for (const seed of ['1', '2']) {
      const words = ['test', '--target', './store.ts', '--time-limit', '200ms', '--seed', seed];
      await splitbrain(words, { cwd: project });
    }
    const paths = readdirSync(join(project, 'store/key-value/register')).map(
      (name) => `key-value/register/${name}`,
    );
    let compared: Response | undefined;
    const use = async (child: ChildProcess, address: string): Promise<void> => {
      const query = paths.map((path) => `run=${encodeURIComponent(path)}`).join('&');
      compared = await fetch(`${address.trim()}compare?${query}`);
      child.kill('SIGINT');
    };
    await splitbrain(['report', '--serve', '--port', '0'], {
      cwd: project,
      during: (child) => child.stdout?.once('data', (chunk: Buffer) => void use(child, chunk.toString())),
    });
    expect(paths).toHaveLength(2);
    expect(compared?.status).toBe(200);
  });

  it('reports a port that is in use or invalid', async () => {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    const { port } = other.address() as AddressInfo;
    const taken = await splitbrain(['report', '--serve', '--port', String(port)], { cwd });
    other.close();
    expect([taken.code, taken.out]).toEqual([254, '']);
    expect(taken.err).toBe(
      `error: Port ${port} on 127.0.0.1 is already in use. Choose another with --port, or use --port 0 for any free port.\n`,
    );
    const none = await splitbrain(['report', '--serve', '--port', '65536'], { cwd });
    expect([none.code, none.err]).toEqual([254, expect.stringContaining('Expected a port from 0 to 65535.')]);
  });
});
