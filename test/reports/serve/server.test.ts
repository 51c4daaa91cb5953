import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { PortError, type ServedStore, serveStore } from '../../../reports/serve/server.js';
import { builtIn } from '../../../src/cli/builtins.js';
import { copyRun, type SampleStore, sampleStore, writeInto } from './sample-store.js';

interface Got {
  readonly status: number;
  readonly headers: NodeJS.Dict<string | string[]>;
  readonly body: string;
}

describe('serveStore', () => {
  let root: string;
  let store: SampleStore;
  let served: ServedStore;
  const errors: unknown[] = [];

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'splitbrain-serve-'));
    store = await sampleStore(join(root, 'store'));
    writeFileSync(join(root, 'secret.txt'), 'secret');
    symlinkSync('../secret.txt', join(store.path, 'out.txt'));
    symlinkSync('..', join(store.path, 'up'));
    symlinkSync(join(root, 'secret.txt'), join(store.path, store.kept, 'logs', 'n9.log'));
    writeInto(store.path, 'evil/page.html', '<script>alert(1)</script>');
    writeInto(store.path, 'evil/code.js', 'alert(1)');
    writeInto(store.path, 'evil/data.bin', '\u0000');
    served = await serve();
  });
  afterAll(async () => {
    await served.close();
    rmSync(root, { recursive: true });
    expect(errors).toEqual([]);
  });

  const serve = (): Promise<ServedStore> =>
    serveStore({
      catalog: builtIn,
      store: store.path,
      storeName: 'store',
      port: 0,
      onError: (error) => errors.push(error),
    });

  /** Sends a request with exactly this path and these headers; `fetch` would normalize them. */
  function get(path: string, { method = 'GET', headers = {} } = {}): Promise<Got> {
    const { hostname, port } = new URL(served.url);
    return new Promise((resolve, reject) => {
      request({ hostname, port, path, method, headers, setHost: !('Host' in headers) }, (response) => {
        let body = '';
        response.setEncoding('utf8');
        response.on('data', (chunk: string) => (body += chunk));
        response.on('end', () =>
          resolve({ status: response.statusCode ?? 0, headers: response.headers, body }),
        );
      })
        .on('error', reject)
        .end();
    });
  }

  it('lists runs, newest first, each with its verdict and a link to its report', async () => {
    const { status, body } = await get('/');
    expect(status).toBe(200);
    expect(body).toContain('2 runs');
    expect(body.indexOf('leaderless · session')).toBeLessThan(body.indexOf('leaderless · register'));
    expect(body).toContain(`href="/files/${store.kept}/index.html"`);
  });

  it('filters the list by the query', async () => {
    const found = async (query: string): Promise<string> =>
      /<p class="found"[^>]*>\s*([^<]*?)\s*<\/p>/.exec((await get(`/?${query}`)).body)?.[1] ?? '';
    expect(await found('workload=session')).toBe('1 of 2 runs');
    expect(await found('words=LOCAL-counter+w%3D4')).toBe('1 of 2 runs');
    expect(await found('verdict=true')).toBe('1 of 2 runs');
    expect(await found('verdict=false')).toBe('1 of 2 runs');
    expect(await found('target=single-leader')).toBe('0 of 2 runs');
    expect(await found('seed=kept&cluster=simulation')).toBe('1 of 2 runs');
    expect(await found('from=2100-01-01')).toBe('0 of 2 runs');
    expect(await found('page=99&page=x&nonsense=1')).toBe('2 runs');
  });

  it('shows the new verdict after a run’s files have changed', async () => {
    const copy = 'leaderless/register/20260104-030405-copy';
    copyRun(store, store.kept, copy, (plan) => ({ ...plan, seed: 'first-seed' }));
    await new Promise((resolve) => setTimeout(resolve, 600));
    expect((await get('/')).body).toContain('first-seed');
    rmSync(join(store.path, copy), { recursive: true });
    copyRun(store, store.kept, copy, (plan) => ({ ...plan, seed: 'second' }));
    await new Promise((resolve) => setTimeout(resolve, 600));
    const { body } = await get('/');
    expect(body).toContain('second');
    expect(body).not.toContain('first-seed');
    rmSync(join(store.path, copy), { recursive: true });
  });

  it('compares two runs', async () => {
    const { status, body } = await get(`/compare?run=${store.kept}&run=${store.broken}`);
    expect(status).toBe(200);
    expect(body).toMatch(/<tr class="differs">\s*<th scope="row">\s*workload/);
    expect(body).toContain('p50 latency');
    expect((await get(`/compare?run=${store.kept}`)).status).toBe(400);
    expect((await get('/compare?run=../..&run=x')).status).toBe(404);
  });

  it('sends reports as HTML and all other files as text', async () => {
    const plan = await get(`/files/${store.kept}/plan.json`);
    expect(plan.headers['content-type']).toBe('text/plain; charset=utf-8');
    expect(JSON.parse(plan.body)).toHaveProperty('seed', 'kept');
    expect((await get('/files/evil/code.js')).headers['content-type']).toBe('text/plain; charset=utf-8');
    expect((await get('/files/evil/data.bin')).headers['content-type']).toBe('application/octet-stream');
    expect((await get(`/files/${store.kept}/`)).body).toContain('history.jsonl');
  });

  it('lets a report run only the script whose hash it lists, in a sandbox, and other pages none', async () => {
    const report = await get(`/files/${store.kept}/index.html`);
    expect(report.headers['content-security-policy']).toMatch(
      /^default-src 'none'; script-src 'sha256-[^ ]+'; style-src 'sha256-[^ ]+'; .*sandbox allow-scripts$/,
    );
    const evil = await get('/files/evil/page.html');
    expect(evil.headers['content-security-policy']).toContain("script-src 'none'; style-src 'none'");
  });

  it.each([
    '/files/../secret.txt',
    '/files/%2e%2e/secret.txt',
    '/files/%2E%2e%2fsecret.txt',
    '/files/..%2fsecret.txt',
    '/files/..%5csecret.txt',
    '/files/..%255csecret.txt',
    '/files/....//secret.txt',
    '/files//etc/passwd',
    '/files/%2fetc%2fpasswd',
    '/files/c:%5cwindows%5cwin.ini',
    '/files/out.txt',
    '/files/up/secret.txt',
    '/files/up/',
    '/files/evil/code.js%00.html',
    '/files/evil/code.js::$DATA',
    '/files/evil/code.js.',
    '/files/evil/%c0%ae%c0%ae/%c0%ae%c0%ae/secret.txt',
    '/files/%',
    '/files/%zz',
    '/files/../',
    '/../secret.txt',
    '/live/../..',
    '/live/%2e%2e',
    '/events/..%2f',
    '/assets/../../package.json',
    '/assets/%2e%2e',
    'http://127.0.0.1/files/out.txt',
    '*',
    '',
  ])('never serves a path outside the store: %s', async (path) => {
    const { status, body } = await get(path === '' ? '/files/../../secret.txt' : path);
    expect([400, 404, 503]).toContain(status);
    expect(body).not.toContain('secret\n');
    expect(body).not.toMatch(/^secret/);
  });

  it('does not follow symbolic links out of the store', async () => {
    const { status } = await get(`/files/${store.kept}/logs/n9.log`);
    expect(status).toBe(404);
  });

  it('refuses requests for another host name', async () => {
    const { port } = new URL(served.url);
    expect((await get('/', { headers: { Host: `localhost:${port}` } })).status).toBe(200);
    for (const Host of [
      'evil.example',
      `evil.example:${port}`,
      `127.0.0.1.evil.example:${port}`,
      '127.0.0.1',
      `127.0.0.1:${Number(port) + 1}`,
    ]) {
      const { status, body } = await get('/', { headers: { Host } });
      expect(status, Host).toBe(421);
      expect(body).not.toContain('leaderless');
    }
  });

  it('refuses cross-site requests, except a click on a link between stored reports', async () => {
    const { origin } = new URL(served.url);
    const report = `/files/${store.kept}/index.html`;
    const click = { 'Sec-Fetch-Site': 'cross-site', 'Sec-Fetch-User': '?1', 'Sec-Fetch-Dest': 'document' };
    const foreign = [
      { 'Sec-Fetch-Site': 'cross-site' },
      { 'Sec-Fetch-Site': 'same-site' },
      { 'Sec-Fetch-Site': 'cross-site', 'Sec-Fetch-Mode': 'navigate', 'Sec-Fetch-Dest': 'document' },
      { ...click, 'Sec-Fetch-Dest': 'iframe' },
      { ...click, Referer: 'https://evil.example/' },
      { Origin: 'https://evil.example' },
      { Origin: 'null' },
      { Origin: 'http://127.0.0.1:1' },
      { Referer: `${origin}.evil.example/` },
    ];
    for (const path of ['/', '/compare?run=a&run=b', '/events/a', '/assets/store.js', report]) {
      for (const headers of foreign) {
        expect((await get(path, { headers })).status, `${path} ${JSON.stringify(headers)}`).toBe(403);
      }
      expect((await get(path, { headers: click })).status, path).toBe(path === report ? 200 : 403);
    }
    const own = [
      { 'Sec-Fetch-Site': 'none' },
      { 'Sec-Fetch-Site': 'same-origin', Origin: origin, Referer: served.url },
    ];
    for (const headers of own) expect((await get('/', { headers })).status).toBe(200);
  });

  it('refuses requests without a host name', async () => {
    const { hostname, port } = new URL(served.url);
    const text = await new Promise<string>((resolve, reject) => {
      let got = '';
      const socket = connect(Number(port), hostname, () => socket.end('GET / HTTP/1.0\r\n\r\n'));
      socket.on('data', (chunk: Buffer) => (got += chunk.toString()));
      socket.on('end', () => resolve(got));
      socket.on('error', reject);
    });
    expect(text).toMatch(/^HTTP\/1\.1 4\d\d /);
  });

  it('refuses requests that would write', async () => {
    for (const method of ['POST', 'PUT', 'DELETE', 'PATCH', 'OPTIONS']) {
      const { status, headers } = await get('/', { method });
      expect([status, headers['allow']], method).toEqual([405, 'GET, HEAD']);
    }
    const head = await get('/', { method: 'HEAD' });
    expect([head.status, head.body]).toEqual([200, '']);
    const file = await get(`/files/${store.kept}/plan.json`, { method: 'HEAD' });
    expect([file.status, file.body]).toEqual([200, '']);
    expect(Number(file.headers['content-length'])).toBeGreaterThan(1000);
  });

  it('sends the same security headers with every response', async () => {
    for (const path of [
      '/',
      '/campaigns',
      '/nowhere',
      '/assets/store.js',
      `/files/${store.kept}/plan.json`,
      '/%',
    ]) {
      const { headers } = await get(path);
      expect(headers, path).toMatchObject({
        'x-content-type-options': 'nosniff',
        'referrer-policy': 'no-referrer',
        'cross-origin-resource-policy': 'same-origin',
        'x-frame-options': 'DENY',
      });
      expect(headers['content-security-policy'], path).toMatch(
        /^default-src 'none'; .*frame-ancestors 'none'/,
      );
      expect(headers['content-security-policy'], path).not.toContain('unsafe');
    }
  });

  it('shows an empty list for a store that does not exist yet', async () => {
    const other = await serveStore({
      catalog: builtIn,
      store: join(root, 'later'),
      storeName: 'later',
      port: 0,
      onError: (error) => errors.push(error),
    });
    const text = async (): Promise<string> => (await fetch(other.url)).text();
    expect(await text()).toContain('No runs yet');
    mkdirSync(join(root, 'later'));
    expect(await text()).toContain('No runs yet');
    await other.close();
  });

  it('throws if the port is in use', async () => {
    const port = Number(new URL(served.url).port);
    const again = serveStore({
      catalog: builtIn,
      store: store.path,
      storeName: 'store',
      port,
      onError: () => {},
    });
    await expect(again).rejects.toThrow(PortError);
    await expect(again).rejects.toThrow(
      `Port ${port} on 127.0.0.1 is already in use. Choose another with --port`,
    );
  });
});
