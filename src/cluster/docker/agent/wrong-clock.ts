import { closeSync, openSync, writeFileSync, writeSync } from 'node:fs';
import type { ClockSetting } from '../../../api/cluster.js';

/** Sizes in the file that `wrong-clock.c` reads: the number of the setting that holds, and two settings. */
const NUMBER = 8;
const SETTING = 3 * NUMBER;

/** Returns a setting as the file has it: nanoseconds by which the clock is ahead, the monotonic time, and its drift from then on. */
export function settingBytes({ offsetMs, driftPpm }: ClockSetting, sinceNs: bigint): Buffer {
  const bytes = Buffer.alloc(SETTING);
  bytes.writeBigInt64LE(BigInt(Math.round(offsetMs * 1e6)), 0);
  bytes.writeBigInt64LE(sinceNs, NUMBER);
  bytes.writeBigInt64LE(BigInt(Math.round(driftPpm)), 2 * NUMBER);
  return bytes;
}

/**
 * The wall clock of a server and its descendants, which can be wrong. It stays so while the server is down, as a machine's clock
 * would.
 */
export class WrongClock {
  readonly #file: string;
  #current = 0;

  /** @param file path of the file by which the server learns how wrong its clock is */
  constructor(file: string) {
    this.#file = file;
    writeFileSync(file, Buffer.alloc(NUMBER + 2 * SETTING), { mode: 0o644 });
  }

  /** Environment of a process whose wall clock this is. */
  get environment(): Readonly<Record<string, string>> {
    return { LD_PRELOAD: '/usr/local/lib/wrong-clock.so', SPLITBRAIN_CLOCK: this.#file };
  }

  /** Sets the clock's error from now on, also for processes that run. */
  set(setting: ClockSetting): void {
    this.#current = 1 - this.#current;
    const current = Buffer.alloc(NUMBER, 0);
    current.writeBigInt64LE(BigInt(this.#current));
    // Written in place, because processes have mapped the file. They still read the other setting meanwhile.
    const file = openSync(this.#file, 'r+');
    try {
      writeSync(
        file,
        settingBytes(setting, process.hrtime.bigint()),
        0,
        SETTING,
        NUMBER + this.#current * SETTING,
      );
      writeSync(file, current, 0, NUMBER, 0);
    } finally {
      closeSync(file);
    }
  }
}
