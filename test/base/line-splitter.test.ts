import { expect, test } from 'vitest';
import { LineSplitter } from '../../src/base/line-splitter.js';

test('the lines do not depend on chunk boundaries', () => {
  const text = 'one\n\n{"a":"ä€\u2028𝄞"}\r\nlast';
  const bytes = Buffer.from(text);
  for (const size of [1, 2, 3, 5, 100]) {
    const lines: string[] = [];
    const splitter = new LineSplitter((line) => lines.push(line));
    for (let offset = 0; offset < bytes.length; offset += size)
      splitter.add(bytes.subarray(offset, offset + size));
    splitter.end();
    expect(lines).toEqual(['one', '', '{"a":"ä€\u2028𝄞"}\r', 'last']);
  }
});
