import { defineConfig } from 'splitbrain';

export default defineConfig({
  target: './store.ts',
  workload: './workload.ts',
  nodes: 3,
  // With this bug, backups serve stale reads, which splitbrain detects. Without it, the store is linearizable.
  bugs: ['stale-read'],
});
