import type { Fault, KnownFaults } from '../api/fault.js';
import { findNamed } from '../base/collections.js';
import { badMemory } from './bad-memory.js';
import { clock } from './clock.js';
import { clog } from './clog.js';
import { corrupt } from './corrupt.js';
import { bitFlip, wipe } from './damaged-disk.js';
import { diskError, diskFull, lyingDisk } from './failing-disk.js';
import { kill } from './kill.js';
import { loss } from './loss.js';
import { members } from './members.js';
import { minority } from './minority.js';
import { outage } from './outage.js';
import { partition } from './partition.js';
import { pause } from './pause.js';
import { powerLoss } from './power-loss.js';
import { promote } from './promote.js';
import { restore } from './restore.js';
import { rollingRestart } from './rolling-restart.js';
import { slowDisk } from './slow-disk.js';
import { slowLink } from './slow-link.js';
import { slowNode } from './slow-node.js';

/** Every kind of fault, in the order in which they are listed. */
export const faults: readonly Fault[] = [
  partition,
  outage,
  clog,
  slowLink,
  loss,
  corrupt,
  clock,
  kill,
  powerLoss,
  rollingRestart,
  pause,
  slowNode,
  diskFull,
  diskError,
  lyingDisk,
  slowDisk,
  bitFlip,
  restore,
  wipe,
  badMemory,
  promote,
  members,
  minority,
] as readonly Fault[];

/** The faults that come with splitbrain. */
export const builtInFaults: KnownFaults = knownFaults(faults);

/** Makes a collection in which faults are found by their kinds. */
export function knownFaults(all: readonly Fault[]): KnownFaults {
  const byKind = new Map(all.map((one) => [one.kind, one]));
  return {
    faults: all,
    fault: (kind) => byKind.get(kind) ?? findNamed('fault', all, kind, (one) => one.kind),
  };
}
