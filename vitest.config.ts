import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { MixedOrder } from './test/mixed-order.js';

const results = process.env['SPLITBRAIN_TEST_RESULTS'];

/** What has real time in it: processes, containers, sockets, browsers. */
const realTime = [
  'test/bundle/*.test.ts',
  'test/campaign/{run-alone,shrink-on-cluster}.test.ts',
  'test/cli/**/*.test.ts',
  'test/cluster/**/*.test.ts',
  'test/examples/**/*.test.ts',
  'test/experiments/docker.test.ts',
  'test/package.test.ts',
  'test/replica/**/*.test.ts',
  'test/reports/run/app/**/*.test.ts',
  'test/reports/run/prepared/**/*.test.ts',
  'test/run/trace-messages.test.ts',
  'test/serve/**/*.test.ts',
  'test/targets/databases/**/*.test.ts',
];

/** Files with real time in them that take no more than some seconds, and see whether the whole stands together. */
const shortRealTime = [
  'test/bundle/*.test.ts',
  'test/cli/{coverage-sample,guard-output,nested-values}.test.ts',
  'test/cluster/simulation/**/*.test.ts',
  'test/cluster/tcp/**/*.test.ts',
  'test/replica/**/*.test.ts',
  'test/targets/databases/{,*/}{client,connection,pages,promises,retrying}.test.ts',
];

/** Files without real time in them that take more than some seconds: campaigns, large histories, thousands of random ones. */
const large = [
  'packages/porcupine-ts/test/{explain,larger-histories,planted-violations,queue-order,set-order}.test.ts',
  'packages/porcupine-ts/test/models/*.test.ts',
  'test/campaign/{confirm-regression,known-failures,preconditions,run-campaign,run-seed,search-simulation,shrink}.test.ts',
  'test/checkers/{lattice,planted-anomalies,reference,witness}.test.ts',
  'test/checkers/collections/set-full.test.ts',
  'test/checkers/{counterparts,deadline}.test.ts',
  'test/run/claims.test.ts',
  'test/checkers/corruption/*.test.ts',
  'test/checkers/log/corruption.test.ts',
  'test/checkers/isolation/{adya,corruption,long-cycles}.test.ts',
  'test/checkers/staleness/reference.test.ts',
  'test/checkers/totals/*.test.ts',
  'test/checkers/truth/{campaign,strong-eventual-consistency}.test.ts',
  'test/exhaust/{exhaust,search}.test.ts',
  'test/experiments/*.test.ts',
  'test/explain/planted-bugs.test.ts',
  'test/fuzz/*.test.ts',
  'test/reports/campaign/outputs.test.ts',
  'test/reports/{experiment/documentation,hostile-fields,run/chrome-trace,run/junit,run/markdown,run/page,run/verdict-schema}.test.ts',
  'test/run/{evidence,settling,stages,transaction-evidence}.test.ts',
  'test/targets/random-configurations.test.ts',
  'test/controller/final-phase.test.ts',
  'test/targets/shrunk-plans.test.ts',
  'test/targets/*/{bugs,chain,drawn-options,membership,parallel-apply,partitions,promises,true-order}.test.ts',
];

// On a machine that is busy with something else a deadline may pass for no reason of ours.
const retry = process.env['CI'] ? 2 : 0;

export default defineConfig({
  // The packages' sources, so that tests see a change at once.
  resolve: { alias: { 'porcupine-ts': join(import.meta.dirname, 'packages/porcupine-ts/src/index.ts') } },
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
