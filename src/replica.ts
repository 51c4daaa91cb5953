// The entry point `splitbrain/replica`: what code that runs on a `Host` needs. It imports no packages.

export { type Body, ErrorCode, isError, answering, type ErrorBody } from './api/message.js';
export { type Host, type Replica, type StartReplica, type Timer, type Clock, type Disk } from './api/host.js';
export { CompactedLog } from './cluster/replica/compacted-log.js';
export { RecordLog } from './cluster/replica/record-log.js';
export { ReplicaError } from './cluster/replica/replica-error.js';
export { Numbered } from './cluster/replica/numbered.js';
export { type Metrics } from './api/metrics.js';
export { formatTakenBack } from './cluster/replica/taken-back.js';
export { interned } from './history/interned.js';
export { isReadStep, type Step, keyOfStep } from './history/steps.js';
