import type { Workload } from 'splitbrain';
import { appendLog } from './append-log.js';
import { autoIncrement } from './auto-increment.js';
import { bank } from './bank.js';
import { bookings } from './bookings.js';
import { cache } from './cache.js';
import { cart } from './cart.js';
import { counter } from './counter.js';
import { devices } from './devices.js';
import { lock } from './lock.js';
import { longFork } from './long-fork.js';
import { maelstromWorkloads } from './maelstrom/registry.js';
import { pairs } from './pairs.js';
import { predicate } from './predicate.js';
import { questionAnswer } from './question-answer.js';
import { queue } from './queue.js';
import { records } from './records.js';
import { register } from './register.js';
import { session } from './session.js';
import { statements } from './statements.js';
import { text } from './text.js';
import { wiki } from './wiki.js';
import { writeSkew } from './write-skew.js';

/** The workloads that come with splitbrain. */
export const workloads: readonly Workload[] = [
  register,
  session,
  devices,
  counter,
  questionAnswer,
  appendLog,
  autoIncrement,
  lock,
  queue,
  statements,
  wiki,
  cart,
  records,
  bookings,
  pairs,
  text,
  cache,
  bank,
  longFork,
  writeSkew,
  predicate,
  ...maelstromWorkloads,
] as readonly Workload[];
