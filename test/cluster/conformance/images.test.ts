// Runs the conformance cases that reach into a server's container on the kinds of images that users have. The images are
// unmodified, and start through their own entrypoints.

import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import type { OpenClient } from '../../../src/api/client-functions.js';
import type { ServerDefinition } from '../../../src/api/server.js';
import { builtInFaults } from '../../../src/nemesis/registry.js';
import { isNightly } from '../../nightly.js';
import { createServerContainers } from '../clusters.js';
import { describeWithDocker } from '../runtime/docker/with-docker.js';
import { testFaults } from './shared-witnesses.js';
import { Trial } from './trial.js';

const kinds = ['kill', 'pause', 'clock', 'power-loss'];

/** The images in fixtures/images, each with the user that its server must run as. */
const images: readonly { name: string; uid: number; dataDir?: string }[] = [
  { name: 'musl', uid: 0 },
  { name: 'distroless', uid: 65_532, dataDir: '/data' },
  { name: 'drops-privileges', uid: 999, dataDir: '/var/lib/witness' },
  // Installing a JDK takes a minute.
  ...(isNightly ? [{ name: 'jvm', uid: 65_534 }] : []),
];

/** Speaks the protocol of fixtures/images/witness.c. */
const client: OpenClient = ({ host, port }) => ({
  async ask(_key, body, { signal }) {
    const request = body as { type: string; text?: string; sync?: boolean };
    const socket = connect({ host, port, signal });
    socket.write(`${request.sync ? 'sync' : request.type} ${request.text ?? ''}\n`);
    return JSON.parse(await text(socket)) as unknown;
  },
});

for (const { name, uid, dataDir } of images) {
  describeWithDocker(`the ${name} image`, { concurrent: true }, () => {
    const definition: ServerDefinition = {
      dockerfile: `${name}.Dockerfile`,
      args: ({ port, dir }) => [port, dir],
      ...(dataDir !== undefined && { dataDir }),
    };
    const witnesses = testFaults(kinds, (dir) => ({
      cluster: createServerContainers({
        ...{ definition, client, nodes: ['n1', 'n2'], options: {}, bugs: [], keys: [], dir },
        cwd: join(import.meta.dirname, 'fixtures', 'images'),
        needs: kinds.flatMap((kind) => builtInFaults.fault(kind).needs),
      }),
      hasClientFunctions: true,
    }));

    test('runs its server as the intended user', { concurrent: false }, async () => {
      expect(await new Trial(witnesses(), 'none').report('n1')).toMatchObject({ uid });
    });
  });
}
