export {
  checkEvents,
  checkOperations,
  type CheckOptions,
  type CheckResult,
  DEFAULT_MEMORY_MB,
  DEFAULT_TIMEOUT_MS,
} from './check.js';
export { deltaDebug } from './core/arrays.js';
export { isInteger, addExact, type Integer } from './core/integer.js';
export { operationsOf, UNKNOWN } from './core/model.js';
export type { Decision, HistoryEvent, Model, Outcome, Scalar, TimedOperation } from './core/model.js';
export { explain, type ExplainOptions, type Explanation } from './explain.js';
export { bank, counter, counterFrom, multiCounter } from './models/counter.js';
export type { Balances, BankInput, CounterInput, CounterStep, MultiCounterInput } from './models/counter.js';
export { appendLog, type AppendLogInput, growOnlySet, type GrowOnlySetInput } from './models/grow-only.js';
export type { KeyValueInput, KeyValueOutput, RegisterInput, RegisterOutput } from './models/inputs.js';
export { keyValue } from './models/key-value.js';
export { keyed, type Keyed } from './models/keyed.js';
export { multiRegister } from './models/multi-register.js';
export type { MicroOperation, MultiRegisterInput, MultiRegisterOutput } from './models/multi-register.js';
export { fencedMutex, mutex, reentrantMutex } from './models/mutex.js';
export type { FencedLockState, ReentrantLockState, MutexInput } from './models/mutex.js';
export { queue, type QueueInput, unorderedQueue } from './models/queue.js';
export { readModifyWrite, type ReadModifyWriteInput, register } from './models/register.js';
export { set, type SetInput } from './models/set.js';
export { stack, type StackInput } from './models/stack.js';
export { checkInParallel, type ModelReference, type ParallelOptions } from './parallel.js';
export { type PartialLinearization, describeOperation } from './partial-linearizations.js';
export type { PartitionResult } from './partition.js';
export type { ContainerValue } from './models/container.js';
