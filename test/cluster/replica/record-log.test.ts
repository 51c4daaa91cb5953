import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Host } from '../../../src/api/host.js';
import { CompactedLog, crc32, hexDigits, RecordLog } from '../../../src/cluster/replica/record-log.js';
import { SimulatedDisk } from '../../../src/cluster/simulation/disk.js';

test.each([
  [0, '00000000'],
  [0x0a, '0000000a'],
  [0x1234abcd, '1234abcd'],
  [-1, 'ffffffff'],
  [0xdeadbeef, 'deadbeef'],
])('hexDigits formats %i as %s', (word, digits) => {
  expect(hexDigits(word)).toBe(digits);
});

/** Returns a host with only a disk and a log, because a record log uses nothing else. */
const hostWith = (disk: SimulatedDisk): Host => ({ disk, log: () => {} }) as unknown as Host;

function logOn(disk: SimulatedDisk): RecordLog<unknown> {
  return new RecordLog(hostWith(disk), 'log');
}

test('crc32 returns the CRC-32 of a text', () => {
  expect(crc32('123456789')).toBe('cbf43926');
  expect(crc32('')).toBe('00000000');
});

test('recover returns the longest intact prefix after a tear at any offset, and append continues from there', () => {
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

/** Returns a log of three records after replacing some text on its disk. */
function corrupted(from: string, to: string): RecordLog<unknown> {
  const disk = new SimulatedDisk(() => {});
  const log = logOn(disk);
  for (const record of ['one', 'two', 'three']) log.append(record);
  const text = disk.read('log').replace(from, to);
  disk.truncate('log', 0);
  disk.append('log', text);
  return logOn(disk);
}

test('recover truncates a corrupted last record, like a torn write', () => {
  expect(corrupted('three', 'thrxe').recover()).toEqual(['one', 'two']);
});

test('recover throws if intact records follow a corrupted one', () => {
  expect(() => corrupted('two', 'twa').recover()).toThrow(/DAMAGED: log: the record at byte 15/);
});

test('the log throws disk errors, unless a planted bug ignores them', () => {
  const disk = new SimulatedDisk((done) => done());
  const host = hostWith(disk);
  disk.failing = 'full';
  expect(() => new RecordLog(host, 'log').append('x')).toThrow('ENOSPC: log: no space left on device');
  new RecordLog(host, 'log', { ignoresErrors: true }).append('x');
  disk.failing = 'error';
  expect(() => new RecordLog(host, 'log').sync(() => {})).toThrow('EIO: log: fsync failed');
  let calledBack = false;
  new RecordLog(host, 'log', { ignoresErrors: true }).sync(() => (calledBack = true));
  expect(calledBack).toBe(true);
  expect(disk.read('log')).toBe('');
});

interface Item {
  readonly item: number;
}

/** Returns a log on a disk whose fsyncs complete only when the test calls `endSync`. */
function onDisk() {
  const waiting: (() => void)[] = [];
  const disk = new SimulatedDisk((done) => waiting.push(done));
  const open = () => new CompactedLog<readonly number[], Item>(hostWith(disk), 'log');
  return { disk, open, endSync: () => waiting.shift()?.(), forget: () => (waiting.length = 0) };
}

const contents = (log: CompactedLog<readonly number[], Item>): number[] => {
  const { base = [], records } = log.recover();
  return [...base, ...records.map(({ item }) => item)];
};

const step = fc.oneof(
  { weight: 5, arbitrary: fc.constant('append' as const) },
  { weight: 2, arbitrary: fc.constant('compact' as const) },
  { weight: 2, arbitrary: fc.constant('sync' as const) },
  { weight: 4, arbitrary: fc.constant('end-sync' as const) },
  { weight: 1, arbitrary: fc.constant('crash' as const) },
);

test('recovery after a crash returns all durable records and a prefix of the others', () => {
  fc.assert(
    fc.property(
      fc.array(step, { maxLength: 60 }),
      fc.constantFrom('kept' as const, 'lost' as const, 'torn' as const),
      fc.double({ min: 0, max: 1, noNaN: true }),
      (steps, outcome, unit) => {
        const { disk, open, endSync, forget } = onDisk();
        let log = open();
        log.recover();
        let all: number[] = [];
        let durable = 0;
        for (const [item, action] of steps.entries()) {
          const upTo = all.length;
          if (action === 'append') {
            log.append({ item });
            all.push(item);
          } else if (action === 'compact') log.compact([...all]);
          else if (action === 'sync') log.sync(() => (durable = Math.max(durable, upTo)));
          else if (action === 'end-sync') endSync();
          else {
            forget();
            disk.crash(outcome, () => unit);
            log = open();
            const found = contents(log);
            expect(found).toEqual(all.slice(0, found.length));
            expect(found.length).toBeGreaterThanOrEqual(durable);
            if (outcome === 'kept') expect(found).toEqual(all);
            all = found;
            durable = found.length;
          }
        }
      },
    ),
    { numRuns: 2_000 },
  );
});

test('compact removes earlier records from the disk once the base is durable', () => {
  const { disk, open, endSync } = onDisk();
  const log = open();
  log.recover();
  for (let item = 0; item < 100; item++) log.append({ item });
  const before = disk.read('log').length;
  log.compact([1]);
  expect(disk.read('log').length).toBe(before);
  endSync();
  expect(disk.read('log')).toBe('');
  expect(contents(open())).toEqual([1]);
});

test('recover keeps all fsynced records, and a prefix of the others, whichever sectors a power failure loses', () => {
  const records = fc.array(fc.string({ maxLength: 700, size: 'max' }), { maxLength: 6 });
  fc.assert(
    fc.property(records, records, fc.infiniteStream(fc.constantFrom(0, 0.9)), (synced, unsynced, draws) => {
      const disk = new SimulatedDisk((done) => done());
      const log = logOn(disk);
      for (const record of synced) log.append(record);
      log.sync(() => {});
      for (const record of unsynced) log.append(record);
      disk.crash('reordered', () => draws.next().value as number);
      const recovered = logOn(disk).recover();
      expect(recovered.length).toBeGreaterThanOrEqual(synced.length);
      expect(recovered).toEqual([...synced, ...unsynced].slice(0, recovered.length));
    }),
  );
});

test('recover does not mistake a byte that was corrupted to zero for an unwritten sector', () => {
  expect(() => corrupted('two', 't\0o').recover()).toThrow(/DAMAGED/);
});
