import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { HistoryError, type HistoryEvent, type Value } from '../../../src/history/event.js';
import {
  formatEvent,
  hashEvents,
  hashFile,
  HistoryWriter,
  parseEvent,
  readEvents,
  readHistory,
} from '../../../src/history/formats/jsonl.js';
import { formatJson } from '../../../src/history/json.js';
import { parseJson } from '../../../src/history/parser.js';

let directory: string;
let path: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'splitbrain-history-'));
  path = join(directory, 'history.jsonl');
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const invoke: HistoryEvent = {
  index: 0,
  process: 1,
  type: 'invoke',
  f: 'write',
  key: 'x',
  value: 7,
  time: 5,
};
const ok: HistoryEvent = { ...invoke, index: 1, type: 'ok', time: 9 };
const full: HistoryEvent = {
  index: 2,
  process: 2,
  type: 'invoke',
  f: 'read',
  key: 'x',
  value: null,
  time: 10,
  node: 'n1',
  user: 'ada',
  error: { kind: 'error-11', text: 'try again' },
  final: true,
};

async function collect(file: string): Promise<HistoryEvent[]> {
  const events = [];
  for await (const event of readEvents(file)) events.push(event);
  return events;
}

function write(events: readonly HistoryEvent[], batch = false): void {
  const writer = new HistoryWriter(path, { batch });
  for (const event of events) writer.append(event);
  writer.close();
}

describe('formatEvent', () => {
  it('writes the fields in a fixed order', () => {
    const shuffled = Object.fromEntries(Object.entries(full).reverse()) as unknown as HistoryEvent;
    expect(formatEvent(shuffled)).toBe(
      '{"index":2,"process":2,"type":"invoke","f":"read","key":"x","value":null,"time":10,"node":"n1","user":"ada","error":{"kind":"error-11","text":"try again"},"final":true}',
    );
    expect(formatEvent(invoke)).toBe(
      '{"index":0,"process":1,"type":"invoke","f":"write","key":"x","value":7,"time":5}',
    );
  });
});

describe('parseEvent', () => {
  it('reads what formatEvent writes, for any value', () => {
    fc.assert(
      fc.property(fc.oneof(fc.jsonValue(), fc.bigInt()), fc.string(), (value, text) => {
        const event = { ...full, value: parseJson(formatJson(value)) as Value, key: text, f: text };
        expect(parseEvent(formatEvent(event), 3)).toEqual(event);
      }),
    );
  });

  it('fills in fields that histories of other tools lack', () => {
    expect(
      parseEvent('{"process":0,"type":"info","f":"read","key":null,"time":3,"error":"timeout"}', 4),
    ).toEqual({
      index: 3,
      process: 0,
      type: 'info',
      f: 'read',
      value: null,
      time: 3,
      error: { kind: 'timeout' },
      source: { line: 4 },
    });
  });

  it.each([
    ['', /not JSON/],
    ['{"process":1,', /not JSON/],
    ['7', /must be an object, but is 7/],
    ['[]', /must be an object/],
    ['null', /must be an object/],
    ['{}', /"process" must be a nonnegative integer or "nemesis", but is missing/],
    ['{"process":-1}', /"process".*is -1/],
    ['{"process":1.5}', /"process".*is 1.5/],
    ['{"process":"client"}', /"process".*is "client"/],
    ['{"process":1}', /"type" must be one of invoke, ok, fail, info, but is missing/],
    ['{"process":1,"type":"done"}', /"type".*"done"/],
    ['{"process":1,"type":"ok"}', /"f" must be a string/],
    ['{"process":1,"type":"ok","f":"read"}', /"time" must be a number/],
    ['{"process":1,"type":"ok","f":"read","time":-3}', /"time" must not be negative/],
    ['{"process":1,"type":"ok","f":"read","time":3,"key":7}', /"key" must be a string, but is 7/],
    ['{"process":1,"type":"ok","f":"read","time":3,"node":[]}', /"node" must be a string/],
    ['{"process":1,"type":"ok","f":"read","time":3,"user":7}', /"user" must be a string, but is 7/],
    ['{"process":1,"type":"ok","f":"read","time":3,"index":"0"}', /"index" must be a number/],
    ['{"process":1,"type":"ok","f":"read","time":3,"error":{}}', /"error" must be a string or have a "kind"/],
  ])('rejects %s with the line number', (text, message) => {
    expect(() => parseEvent(text, 12)).toThrow(HistoryError);
    expect(() => parseEvent(text, 12)).toThrow(message);
    expect(() => parseEvent(text, 12)).toThrow(/^Line 12: /);
  });
});

describe('a history file', () => {
  it.each([false, true])('is read back as it was written (batch: %s)', async (batch) => {
    write([invoke, ok, full], batch);
    expect(await collect(path)).toEqual([invoke, ok, full]);
    expect(await readHistory(path)).toMatchObject({
      events: 3,
      operations: [{ type: 'ok' }, { final: true }],
    });
  });

  it('is complete on disk after every append, or after every flush', () => {
    const writer = new HistoryWriter(path, { batch: false });
    writer.append(invoke);
    expect(readFileSync(path, 'utf8')).toBe(`${formatEvent(invoke)}\n`);
    writer.close();
    const batching = new HistoryWriter(path, { batch: true });
    batching.append(invoke);
    expect(readFileSync(path, 'utf8')).toBe('');
    batching.flush();
    expect(readFileSync(path, 'utf8')).toBe(`${formatEvent(invoke)}\n`);
    batching.close();
    batching.close();
  });

  it('can be compressed', async () => {
    write([invoke, ok]);
    writeFileSync(`${path}.gz`, gzipSync(readFileSync(path)));
    expect(await collect(`${path}.gz`)).toEqual([invoke, ok]);
    writeFileSync(`${path}.gz`, gzipSync(readFileSync(path)).subarray(0, 30));
    await expect(collect(`${path}.gz`)).rejects.toThrow(/compressed file is corrupt/);
  });

  it('round-trips Unicode line breaks, lone surrogates and __proto__', async () => {
    const hostile = [
      '\n',
      '\r\n',
      '\u2028\u2029\u0085',
      '\u0000',
      '\ud800',
      '<script>',
      '__proto__',
      '🦀'.repeat(9),
    ];
    const value = JSON.parse(`{"__proto__": ${JSON.stringify(hostile)}}`) as Value;
    const events = hostile.map((text, index) => ({ ...full, process: index, index, key: text, value }));
    write(events);
    const read = await collect(path);
    expect(read.map(formatEvent)).toEqual(events.map(formatEvent));
    expect(read.map(({ key }) => key)).toEqual(hostile);
  });

  it('is read correctly wherever its bytes are split', async () => {
    const events = Array.from({ length: 3000 }, (_, index) => ({
      ...full,
      process: index,
      index,
      value: '€'.repeat(index % 300),
    }));
    write(events, true);
    expect(await collect(path)).toEqual(events);
  });

  it('may have a last line that is torn at any byte', async () => {
    write([invoke, ok]);
    const whole = readFileSync(path);
    const torn = Buffer.from(formatEvent({ ...full, value: '€' }));
    for (let length = 0; length < torn.length; length++) {
      writeFileSync(path, Buffer.concat([whole, torn.subarray(0, length)]));
      expect(await collect(path), `${length} bytes`).toEqual([invoke, ok]);
    }
    writeFileSync(path, Buffer.concat([whole, torn]));
    expect(await collect(path)).toHaveLength(3);
  });

  it('is rejected if any other line is torn or not an event', async () => {
    write([invoke, ok]);
    appendFileSync(path, '{"index":2,"pro\n');
    await expect(collect(path)).rejects.toThrow(/^Line 3: not JSON/);
    write([invoke]);
    appendFileSync(path, '{"index":1}');
    await expect(collect(path)).rejects.toThrow(/^Line 2: "process"/);
    writeFileSync(path, 'Dear diary');
    await expect(collect(path)).rejects.toThrow(/^Line 1: /);
  });

  it('may have empty lines, which are counted', async () => {
    write([invoke]);
    appendFileSync(path, `\n${formatEvent(ok)}\r\n\r\n \n`);
    expect(await collect(path)).toHaveLength(2);
    appendFileSync(path, '{}\n');
    await expect(collect(path)).rejects.toThrow(/^Line 6: /);
    writeFileSync(path, '\n');
    expect(await collect(path)).toEqual([]);
  });

  it('is rejected with the line number if its events cannot be paired', async () => {
    write([invoke, ok, { ...ok, index: 2 }]);
    await expect(readHistory(path)).rejects.toThrow(/^Line 3, index 2: process 1 completes write/);
  });

  it('is an empty history if nothing was recorded', async () => {
    write([]);
    expect(await readHistory(path)).toEqual({ operations: [], faults: [], endedAt: 0, events: 0 });
  });

  it('causes ENOENT if it is missing', async () => {
    await expect(readHistory(join(directory, 'nothing'))).rejects.toThrow(/ENOENT/);
    await expect(readHistory(join(directory, 'nothing.gz'))).rejects.toThrow(/ENOENT/);
  });
});

describe('the hash', () => {
  it('is the same for events in memory and for their file', () => {
    write([invoke, ok, full]);
    expect(hashFile(path)).toBe(hashEvents([invoke, ok, full]));
    expect(hashFile(path)).not.toBe(hashEvents([invoke, ok]));
    expect(hashEvents([])).toBe('e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855');
  });
});

it('rejects a huge line of digits without parsing it', () => {
  expect(() => parseEvent('7', 3)).toThrow('Line 3: an event must be an object, but is 7.');
  const startedAt = process.cpuUsage();
  expect(() => parseEvent('7'.repeat(50_000_000), 1)).toThrow(
    /^Line 1: an event must be an object, but is 7{60}…\.$/,
  );
  const { user } = process.cpuUsage(startedAt);
  expect(user).toBeLessThan(400_000);
});
