import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { MixedOrder } from './test/mixed-order.js';

import tsconfig from './tsconfig.json' with { type: 'json' };

const results = process.env['SPLITBRAIN_TEST_RESULTS'];

/** Tests that run in real time, with processes, containers, sockets or browsers. */
const realTime = [
  'test/bundle/*.test.ts',
  'test/cli/**/*.test.ts',
  'test/cluster/**/*.test.ts',
  'test/examples/**/*.test.ts',
  'test/experiments/docker.test.ts',
  'test/package.test.ts',
  'test/reports/**/{app,prepared,serve}/**/*.test.ts',
  'test/run/trace-messages.test.ts',
  'test/search/campaign/shrink-on-cluster.test.ts',
  'test/targets/databases/**/*.test.ts',
];

/** The real-time tests that take only a few seconds each. */
const shortRealTime = [
  'test/bundle/*.test.ts',
  'test/cli/{coverage-sample,guard-output,nested-values}.test.ts',
  'test/cluster/{replica,simulation,real}/**/*.test.ts',
  'test/targets/databases/{,*/}{client,connection,pages,options}.test.ts',
];

/** CPU-bound tests that take more than a few seconds: campaigns, large histories, thousands of random ones. */
const large = ['{packages/*/,}test/**/*.large.test.ts'];

// On a machine that is busy with something else a deadline may pass for no reason of ours.
const retry = process.env['CI'] ? 2 : 0;

export default defineConfig({
  // Packages resolve to their sources, so that tests see a change without a build.
  resolve: {
    alias: Object.entries(tsconfig.compilerOptions.paths).map(([name, [path = '']]) => ({
      find: new RegExp(`^${name}$`),
      replacement: join(import.meta.dirname, path),
    })),
  },
  test: {
    // They end what hangs, and say nothing about speed: machines that others slow down take several times as long.
    testTimeout: 120_000,
    hookTimeout: 300_000,
    pool: 'forks',
    // Where CI is set, commands that run within a test would print colours.
    // Faults that tests leave unhealed are not recorded in the user's home folder.
    env: { NO_COLOR: '1', XDG_STATE_HOME: join(tmpdir(), `splitbrain-test-state-${process.pid}`) },
    // One more than there are processors, because some tests mostly wait.
    maxWorkers: availableParallelism() + 1,
    sequence: { sequencer: MixedOrder },
    // Pure code is the same for all files of a process, and is loaded once, which takes half the time. Files that replace a module
    // (`vi.mock`) need a process of their own, as those with real time have.
    // `npm test` runs the first two, which take two minutes together; `npm run test:all` runs all.
    projects: [
      {
        extends: true,
        test: {
          name: 'pure',
          include: ['{packages/*/,}test/**/*.test.ts'],
          exclude: [...realTime, ...large],
          isolate: false,
        },
      },
      { extends: true, test: { name: 'real time', include: shortRealTime, retry } },
      { extends: true, test: { name: 'large', include: large, exclude: realTime, isolate: false } },
      { extends: true, test: { name: 'long real time', include: realTime, exclude: shortRealTime, retry } },
    ],
    // `.ci/run` reads the counts from there.
    ...(results === undefined
      ? { reporters: ['default'] }
      : { reporters: ['default', 'json'], outputFile: { json: results } }),
  },
});
