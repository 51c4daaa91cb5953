import type { Host, RecordLine } from '../../api/host.js';
import { DiskError } from './disk-error.js';
import { hexDigits } from './hex-digits.js';

const crcTable = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1;
  return crc;
});

/** Returns the CRC-32 (IEEE 802.3) of ASCII text, or of a part of it, as 8 hexadecimal digits. */
export function crc32(text: string, from = 0, to = text.length): string {
  let crc = -1;
  for (let i = from; i < to; i++) {
    crc = (crc >>> 8) ^ (crcTable[(crc ^ text.charCodeAt(i)) & 0xff] as number);
  }
  return hexDigits(~crc);
}

/** Escapes all other characters, so that a file holds only ASCII, and a cut at any character is a cut at that byte. */
function toAscii(json: string): string {
  if (!/[^\x20-\x7e]/.test(json)) return json;
  return json.replace(/[^\x20-\x7e]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** A record with its text: a checksum and JSON. */
class Line implements RecordLine {
  readonly record: unknown;

  constructor(record: unknown) {
    this.record = record;
  }

  toString(): string {
    const json = toAscii(JSON.stringify(this.record));
    return `${crc32(json)} ${json}\n`;
  }
}

/** Options of a record log. */
export interface RecordLogOptions {
  /** For a planted bug: true if the log continues after a disk error as if nothing had failed. */
  readonly ignoresErrors?: boolean;
}

/**
 * A log of records that survives torn writes. Each record is a line that begins with its checksum. Recovery keeps the
 * longest intact beginning and cuts off the rest, which was never synced and so never acknowledged. If an intact record
 * follows a damaged one, the disk has damaged durable data, and recovery fails.
 */
export class RecordLog<Record> {
  readonly #host: Host;
  readonly #file: string;
  readonly #ignoresErrors: boolean;

  constructor(host: Host, file: string, { ignoresErrors = false }: RecordLogOptions = {}) {
    this.#host = host;
    this.#file = file;
    this.#ignoresErrors = ignoresErrors;
  }

  /**
   * Returns the intact records, oldest first, and removes a torn tail from the disk.
   * @throws DiskError when a record is damaged that is not part of a torn tail
   */
  recover(): Record[] {
    const lines = this.#host.disk.lines?.(this.#file);
    if (lines) return lines.map(({ record }) => record as Record);
    const text = this.#host.disk.read(this.#file);
    const records: Record[] = [];
    let intact = 0;
    for (;;) {
      const end = text.indexOf('\n', intact);
      if (end < 0) break;
      if (!text.startsWith(crc32(text, intact + 9, end), intact)) break;
      records.push(JSON.parse(text.slice(intact + 9, end)) as Record);
      intact = end + 1;
    }
    if (intact < text.length) {
      if (hasIntactRecord(text, intact)) {
        throw new DiskError('DAMAGED', `${this.#file}: the record at byte ${intact} is not what was written`);
      }
      this.#host.probe?.('an incomplete record is cut off after a crash');
      this.#host.log(`${this.#file}: cut off a torn tail of ${text.length - intact} bytes`);
      this.#host.disk.truncate(this.#file, intact);
    }
    return records;
  }

  /** Appends a record, which must not change any more. */
  append(record: Record): void {
    const { disk } = this.#host;
    const line = new Line(record);
    try {
      if (disk.appendLine) disk.appendLine(this.#file, line);
      else disk.append(this.#file, line.toString());
    } catch (error) {
      if (!this.#ignoresErrors) throw error;
    }
  }

  /** Removes every record. */
  clear(): void {
    this.#host.disk.truncate(this.#file, 0);
  }

  /** Calls back when everything appended so far is durable. */
  sync(done: () => void): void {
    this.#host.disk.sync(this.#file, done, this.#ignoresErrors ? done : undefined);
  }
}

/** Returns whether a line after the first one from here on is a record with the right checksum. */
function hasIntactRecord(text: string, from: number): boolean {
  for (let start = text.indexOf('\n', from) + 1; start > 0; start = text.indexOf('\n', start) + 1) {
    const end = text.indexOf('\n', start);
    if (end < 0) return false;
    if (text.startsWith(crc32(text, start + 9, end), start)) return true;
  }
  return false;
}
