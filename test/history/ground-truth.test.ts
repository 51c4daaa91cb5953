import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  formatGroundTruthEvent,
  type GroundTruthEvent,
  readGroundTruth,
} from '../../src/history/ground-truth.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'splitbrain-truth-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const event: GroundTruthEvent = {
  at: 12,
  node: 'n1',
  life: 2,
  key: 'x',
  version: [3, 'n2.1.7'],
  value: 17,
  holds: 16,
};

test('events round-trip, except for a torn last line', () => {
  const file = join(folder, 'ground-truth.jsonl');
  writeFileSync(
    file,
    `${formatGroundTruthEvent(event)}\n${formatGroundTruthEvent({ ...event, at: 13 })}\n{"at":1`,
  );
  expect(readGroundTruth(file)).toEqual([event, { ...event, at: 13 }]);
});

test('a missing file yields undefined, and a malformed line is reported', () => {
  const file = join(folder, 'ground-truth.jsonl');
  expect(readGroundTruth(file)).toBeUndefined();
  writeFileSync(file, `${formatGroundTruthEvent(event)}\nnonsense\n`);
  expect(() => readGroundTruth(file)).toThrow('line 2: expected a ground truth event, but found nonsense.');
});
