import { closeSync, openSync, writeFileSync, writeSync } from 'node:fs';
import type { ClockSetting } from '../../../../api/cluster.js';

// The file that `wrong-clock.c` maps consists of 64-bit integers: the index of the active slot, and two slots.
const INT64_BYTES = 8;
const SLOT_BYTES = 3 * INT64_BYTES;

function encode(...integers: readonly bigint[]): Buffer {
  const bytes = Buffer.alloc(integers.length * INT64_BYTES);
  integers.forEach((integer, index) => bytes.writeBigInt64LE(integer, index * INT64_BYTES));
  return bytes;
}

/** Encodes a slot: the offset in nanoseconds, the monotonic time at which the drift starts, and the drift. */
export const settingBytes = ({ offsetMs, driftPpm }: ClockSetting, sinceNs: bigint): Buffer =>
  encode(BigInt(Math.round(offsetMs * 1e6)), sinceNs, BigInt(Math.round(driftPpm)));

/** The wall clock of a server and its descendants. Like a machine's clock, it keeps its skew while the server is down. */
export class SkewedClock {
  /** The environment variables that make a process use this clock. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #file: string;
  #activeSlot = 0;

  constructor(file: string) {
    this.#file = file;
    this.environment = { LD_PRELOAD: '/usr/local/lib/wrong-clock.so', SPLITBRAIN_CLOCK: file };
    writeFileSync(file, Buffer.alloc(INT64_BYTES + 2 * SLOT_BYTES), { mode: 0o644 });
  }

  /** Changes the skew, even for running processes. They never see a partial update, because it goes to the idle slot. */
  set(setting: ClockSetting): void {
    const slot = (this.#activeSlot = 1 - this.#activeSlot);
    // The file is updated in place, because processes have mapped it.
    const file = openSync(this.#file, 'r+');
    try {
      writeSync(
        file,
        settingBytes(setting, process.hrtime.bigint()),
        0,
        SLOT_BYTES,
        INT64_BYTES + slot * SLOT_BYTES,
      );
      writeSync(file, encode(BigInt(slot)), 0, INT64_BYTES, 0);
    } finally {
      closeSync(file);
    }
  }
}
