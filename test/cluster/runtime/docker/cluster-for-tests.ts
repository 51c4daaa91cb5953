import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { createDockerCluster, type DockerCluster } from '../../clusters.js';
import { scribe } from './requests.js';

/** A cluster that is shared by the tests of a describe block. */
export interface ClusterForTests {
  readonly cluster: DockerCluster;
  /** The run's directory. */
  readonly dir: string;
  readonly logOf: (node: string) => string;
  readonly containerOf: (node: string) => string;
}

/** The nodes of that cluster. */
export const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Starts a cluster of five replicas before the tests of this block, and stops it after them. */
export function clusterForTests(): ClusterForTests {
  const dir = mkdtempSync(join(tmpdir(), 'splitbrain-docker-'));
  const cluster = createDockerCluster({
    target: scribe,
    nodes,
    options: { some: 'option' },
    dir,
    needs: ['clock'],
  });
  // The first start on a machine builds the image.
  beforeAll(() => cluster.start());
  afterAll(async () => {
    await cluster.stop();
    rmSync(dir, { recursive: true });
  });
  return {
    cluster,
    dir,
    logOf: (node) => readFileSync(join(dir, 'logs', `${node}.log`), 'utf8'),
    containerOf: (node) => `splitbrain-${cluster.runId}-${node}`,
  };
}
