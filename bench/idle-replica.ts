// A replica that only has a data file, so that the benchmarks of faults measure the harness and not a target.

import type { StartReplica } from '../src/api/host.js';

const FILE_BYTES = 100_000;

/** Adds to the data file and ignores all messages. */
export const start: StartReplica = ({ disk }) => {
  disk.append('data', 'x'.repeat(FILE_BYTES));
  return { receive() {} };
};
