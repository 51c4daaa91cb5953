// The style sheet's color names for faults and operations. The browser app uses this file too.

import type { Operation } from '../../../src/history/operation.js';

/** Returns the color of a kind of fault. All less common kinds share one. */
export function faultClass(kind: string): `fault-${'partition' | 'clock' | 'kill' | 'pause' | 'other'}` {
  return kind === 'partition' || kind === 'clock' || kind === 'kill' || kind === 'pause'
    ? `fault-${kind}`
    : 'fault-other';
}

/** Returns the color of an operation: that of its kind if it succeeded, and otherwise that of its outcome. */
export function operationClass({
  f,
  type,
}: Pick<Operation, 'f' | 'type'>): 'read' | 'write' | 'other' | 'fail' | 'info' {
  if (type !== 'ok') return type;
  if (f === 'write') return 'write';
  return f === 'read' || f === 'multi-read' ? 'read' : 'other';
}
