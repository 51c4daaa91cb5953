import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { formatGroundTruthEvent, type GroundTruthEvent, readTruth } from '../../src/history/ground-truth.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'splitbrain-truth-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const one: GroundTruthEvent = {
  at: 12,
  node: 'n1',
  life: 2,
  key: 'x',
  version: [3, 'n2.1.7'],
  value: 17,
  holds: 16,
};

test('revelations are read back as they were written, except for a torn last line', () => {
  const file = join(folder, 'ground-truth.jsonl');
  writeFileSync(
    file,
    `${formatGroundTruthEvent(one)}\n${formatGroundTruthEvent({ ...one, at: 13 })}\n{"at":1`,
  );
  expect(readTruth(file)).toEqual([one, { ...one, at: 13 }]);
});

test('the truth is undefined if it was not recorded, and a damaged line is named', () => {
  const file = join(folder, 'ground-truth.jsonl');
  expect(readTruth(file)).toBeUndefined();
  writeFileSync(file, `${formatGroundTruthEvent(one)}\nnonsense\n`);
  expect(() => readTruth(file)).toThrow('line 2: expected what a replica took in, but found nonsense.');
});
