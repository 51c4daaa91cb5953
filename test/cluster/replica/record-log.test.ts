import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Host } from '../../../src/api/host.js';
import { crc32, RecordLog } from '../../../src/cluster/replica/record-log.js';
import { SimulatedDisk } from '../../../src/cluster/simulation/simulated-disk.js';

/** Returns a host with only a disk and a log, because a record log uses nothing else. */
const hostWith = (disk: SimulatedDisk): Host => ({ disk, log: () => {} }) as unknown as Host;

function logOn(disk: SimulatedDisk): RecordLog<unknown> {
  return new RecordLog(hostWith(disk), 'log');
}

test('crc32 returns the CRC-32 of a text', () => {
  expect(crc32('123456789')).toBe('cbf43926');
  expect(crc32('')).toBe('00000000');
});

test('recover returns the longest intact beginning after a cut at any place, and append continues from there', () => {
  fc.assert(
    fc.property(
      fc.array(fc.jsonValue({ noUnicodeString: false }), { maxLength: 6 }),
      fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }),
      (records, cut) => {
        const disk = new SimulatedDisk(() => {});
        const log = logOn(disk);
        for (const record of records) log.append(record);
        const whole = disk.read('log');
        const lines = whole.split('\n').slice(0, -1);
        disk.crash('torn', () => cut);
        const left = disk.read('log');
        const intact = left.split('\n').length - 1;
        const recovered = logOn(disk).recover();
        expect(recovered).toEqual(
          records.slice(0, intact).map((record) => JSON.parse(JSON.stringify(record)) as unknown),
        );
        expect(disk.read('log')).toBe(
          lines
            .slice(0, intact)
            .map((line) => `${line}\n`)
            .join(''),
        );
        const again = logOn(disk);
        again.recover();
        again.append('new');
        expect(logOn(disk).recover()).toEqual([...recovered, 'new']);
      },
    ),
  );
});

/** Returns a log of three records, after a change on its disk. */
function changed(from: string, to: string): RecordLog<unknown> {
  const disk = new SimulatedDisk(() => {});
  const log = logOn(disk);
  for (const record of ['one', 'two', 'three']) log.append(record);
  const text = disk.read('log').replace(from, to);
  disk.truncate('log', 0);
  disk.append('log', text);
  return logOn(disk);
}

test('recover cuts off a damaged last record, like a torn write', () => {
  expect(changed('three', 'thrxe').recover()).toEqual(['one', 'two']);
});

test('recover throws if a damaged record stands before others', () => {
  expect(() => changed('two', 'twa').recover()).toThrow(/DAMAGED: log: the record at byte 15/);
});

test('the log throws disk errors, unless a planted bug ignores them', () => {
  const disk = new SimulatedDisk((done) => done());
  const host = hostWith(disk);
  disk.failing = 'full';
  expect(() => new RecordLog(host, 'log').append('x')).toThrow('ENOSPC: log: no space left on the disk');
  new RecordLog(host, 'log', { ignoresErrors: true }).append('x');
  disk.failing = 'error';
  expect(() => new RecordLog(host, 'log').sync(() => {})).toThrow('EIO: log: the disk did not sync');
  let told = false;
  new RecordLog(host, 'log', { ignoresErrors: true }).sync(() => (told = true));
  expect(told).toBe(true);
  expect(disk.read('log')).toBe('');
});
