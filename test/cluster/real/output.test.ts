import { once } from 'node:events';
import { Readable } from 'node:stream';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseOmittedLines } from '../../../src/api/node-log.js';
import { timestampOutput } from '../../../src/cluster/real/output.js';

/** Returns the lines that these chunks of output become. */
async function logOf(chunks: Iterable<Buffer>): Promise<string[]> {
  const written: Buffer[] = [];
  const stream = Readable.from(chunks);
  timestampOutput(stream, (bytes) => written.push(bytes));
  await once(stream, 'end');
  return Buffer.concat(written).toString().split('\n').slice(0, -1);
}

const withoutTimestamp = (line: string): string => /^\d+\.\d{3} (.*)$/s.exec(line)?.[1] ?? `untimed: ${line}`;

test('every line gets a timestamp and keeps its text, wherever the chunks end', () =>
  fc.assert(
    fc.asyncProperty(
      fc.array(fc.string({ unit: fc.constantFrom('a', ' ', '€', '$', '😀') })),
      fc.constantFrom('\n', '\r\n'),
      fc.integer({ min: 1, max: 9 }),
      async (lines, terminator, size) => {
        const bytes = Buffer.from(`${lines.map((line) => line + terminator).join('')}last`);
        const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) =>
          bytes.subarray(index * size, (index + 1) * size),
        );
        expect((await logOf(chunks)).map(withoutTimestamp)).toEqual([...lines, 'last']);
      },
    ),
  ));

test('a flood is cut down, and the omitted lines are counted', async () => {
  const chunk = Buffer.from(`${'x'.repeat(99)}\n`.repeat(600));
  const log = await logOf(Array.from({ length: 5_000 }, () => chunk));
  const kept = log.filter((line) => parseOmittedLines(line) === 0).length;
  expect(kept).toBeLessThan(600_000);
  expect(kept + log.reduce((sum, line) => sum + parseOmittedLines(line), 0)).toBe(3_000_000);
});

test('an endless line is truncated, and the next one is intact', async () => {
  const dots = Buffer.alloc(60_000, '.');
  const log = await logOf([...Array.from({ length: 1_000 }, () => dots), Buffer.from('\nnext\n')]);
  expect(log.map((line) => line.length < 65_000)).toEqual([true, true, true]);
  expect(parseOmittedLines(log[1] as string)).toBe(1);
  expect(withoutTimestamp(log[2] as string)).toBe('next');
});
