import type { Workload } from 'splitbrain';
import { broadcast } from './broadcast.js';
import { gCounter, pnCounter } from './counters.js';
import { echo } from './echo.js';
import { gSet } from './g-set.js';
import { kafka } from './kafka.js';
import { linKv } from './lin-kv.js';
import { txnListAppend, txnRwRegister } from './transactions.js';
import { uniqueIds } from './unique-ids.js';

/** The workloads of Maelstrom (`doc/workloads.md`), in the order of its tutorial. */
export const maelstromWorkloads = [
  echo,
  uniqueIds,
  broadcast,
  gSet,
  gCounter,
  pnCounter,
  kafka,
  linKv,
  txnListAppend,
  txnRwRegister,
] as unknown as readonly Workload[];
