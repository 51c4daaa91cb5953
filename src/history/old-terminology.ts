// Names in histories that earlier versions recorded. Those of all other files are in `plan/old-terminology.ts`, which
// this layer cannot import.

import { MALFORMED_RESPONSE, PROTOCOL_VIOLATION } from './event.js';

/** Renamed kinds of faults and errors. Each of them fails a run, so an old name must not go unrecognized. */
export const renamedKinds: ReadonlyMap<string, string> = new Map([
  ['protocol-breach', PROTOCOL_VIOLATION],
  ['malformed-answer', MALFORMED_RESPONSE],
]);
