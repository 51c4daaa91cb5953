import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { defineFault } from '../../src/api/fault.js';
import { faults } from '../../src/nemesis/registry.js';
import { faultMatrix } from '../../src/run/fault-matrix.js';

test('docs/faults.md shows the matrix of `splitbrain list faults`', () => {
  const page = readFileSync(new URL('../../docs/faults.md', import.meta.url), 'utf8');
  const lines = page.slice(0, page.indexOf('\n## ')).split('\n');
  const cellsOf = (line: string): string[] =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim().replaceAll('`', ''));
  expect({
    rows: lines.filter((line) => /^\| [^-]/.test(line)).map(cellsOf),
    footnotes: lines.filter((line) => /^\d+\. /.test(line)),
  }).toEqual(faultMatrix(faults));
});

test('the row of a custom fault follows from what it needs, and cells with the same reason share a footnote', () => {
  const inject = () => () => {};
  const { rows, footnotes } = faultMatrix([
    defineFault({ kind: 'revoke', inject }),
    defineFault({ kind: 'leap-second', needs: ['clock'], inject }),
  ]);
  expect(rows).toEqual([
    ['fault', 'simulation', 'processes', 'docker', 'existing', 'maelstrom'],
    ['revoke', 'yes', 'yes', 'yes', 'yes', 'yes'],
    ['leap-second', 'yes', 'no (1)', 'yes', 'yes (2)', 'no (1)'],
  ]);
  expect(footnotes).toEqual([
    '1. local processes share this machine’s clock',
    '2. only if you supply commands for it in existing()',
  ]);
});
