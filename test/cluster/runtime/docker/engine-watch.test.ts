import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer as createHttpServer, type RequestListener, type Server as HttpServer } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest';
import { DockerError } from '../../../../src/cluster/real/errors.js';
import { PING_INTERVAL_MS } from '../../../../src/cluster/runtime/docker/engine-watch.js';
import { sweepLeftovers } from '../../../../src/cluster/runtime/docker/resources.js';
import { splitbrain } from '../../../cli/splitbrain.js';

const dir = mkdtempSync(join(tmpdir(), 'splitbrain-troubled-'));
afterAll(() => rmSync(dir, { recursive: true }));

const version = '{"Os":"linux","ApiVersion":"1.41"}';

/** Returns a fake engine that handles the version request and passes all others to `then`. */
function engine(then: (request: Parameters<RequestListener>, server: HttpServer) => void): HttpServer {
  const server = createHttpServer((request, response) => {
    response.setHeader('Content-Type', 'application/json');
    if (request.url?.startsWith('/version')) response.end(version);
    else then([request, response], server);
  });
  return server;
}

const raw = (handle: (socket: Socket) => void): Server =>
  createServer((socket) => {
    socket.on('error', () => {});
    handle(socket);
  });

const stop = (server: HttpServer): void => {
  const socket = server.address() as string;
  server.close();
  server.closeAllConnections();
  rmSync(socket, { force: true });
};

/** Ways in which an engine can fail, each with the expected error message. */
const failures: readonly [string, () => Server, RegExp][] = [
  [
    'accepts connections and stays silent',
    () => raw(() => {}),
    /^No Docker engine responds at .* \(no response within 10 s\)\. Install and start one .* DOCKER_HOST, which is set to this address/,
  ],
  [
    'goes silent during its first response',
    () => raw((socket) => socket.write('HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{"Os":')),
    /^No Docker engine responds at .* \(no response within 10 s\)/,
  ],
  [
    'hangs up',
    () => raw((socket) => socket.destroy()),
    /^No Docker engine responds at .* \((ECONNRESET|EPIPE)\)/,
  ],
  [
    'does not speak HTTP',
    () => raw((socket) => socket.end('220 mail.example.org ESMTP\r\n')),
    /^The server at .* is not a Docker engine\. Point DOCKER_HOST/,
  ],
  [
    'is some other server',
    () => createHttpServer((_request, response) => response.end('<html>Welcome</html>')),
    /^The server at .* is not a Docker engine\. Point DOCKER_HOST/,
  ],
  [
    'goes silent after its first response',
    () => engine(() => {}),
    /^The Docker engine at .* has not responded for 10 s\. Restart it/,
  ],
  [
    'dies during a request',
    () => engine((_request, server) => stop(server)),
    /^The Docker engine at .* closed the connection \((ECONNRESET|EPIPE)\)\. Restart it/,
  ],
  [
    'dies in the middle of a response',
    () =>
      engine(([, response], server) => {
        response.setHeader('Content-Length', 100);
        response.write('[{"Id":');
        setTimeout(stop, 50, server);
      }),
    /^The Docker engine at .* is gone \(ENOENT\)\. Restart it/,
  ],
  [
    'sends garbage after its first response',
    () => engine(([, response]) => response.end('{"surprise":')),
    /^The Docker engine at .* sent a response that is not JSON \("\{\\"surprise\\":"\)\. Check/,
  ],
];

const inProcess = failures.filter(([name]) => !/silent/.test(name));
const silent = failures.filter(([name]) => /silent/.test(name));

async function withEngine(name: string, server: Server, action: (host: string) => Promise<void>) {
  const socket = join(dir, `${name.replace(/\W/g, '')}.sock`);
  await once(server.listen(socket), 'listening');
  try {
    await action(`unix://${socket}`);
  } finally {
    server.close();
  }
}

describe('sweepLeftovers rejects with a helpful message if the engine', () => {
  afterEach(() => void vi.unstubAllEnvs());

  test.each(inProcess)('%s', (name, makeServer, message) =>
    withEngine(name, makeServer(), async (host) => {
      vi.stubEnv('DOCKER_HOST', host);
      const error: unknown = await sweepLeftovers().catch((thrown: unknown) => thrown);
      expect(error).toBeInstanceOf(DockerError);
      expect((error as Error).message).toMatch(message);
    }),
  );

  test('sweepLeftovers waits for a slow engine', () =>
    withEngine(
      'slow',
      engine(([{ url }, response]) => {
        if (url?.startsWith('/_ping')) response.end('OK');
        else void sleep(PING_INTERVAL_MS + 500).then(() => response.end('[]'));
      }),
      async (host) => {
        vi.stubEnv('DOCKER_HOST', host);
        expect(await sweepLeftovers()).toEqual({ containers: 0, volumes: 0, networks: 0 });
      },
    ));
});

describe.concurrent('the clean command prints a one-line error if the engine', () => {
  test.each(silent)('%s', { timeout: 60_000 }, (name, makeServer, message) =>
    withEngine(name, makeServer(), async (host) => {
      const env = { DOCKER_HOST: host };
      const { code, err } = await splitbrain(['clean'], { cwd: dir, env });
      expect(err).toMatch(/^error: .*\n$/);
      expect(err.slice('error: '.length)).toMatch(message);
      expect(code).toBe(255);
    }),
  );
});
