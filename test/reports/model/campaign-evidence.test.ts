import { expect, test } from 'vitest';
import { describeCampaignFaults, evidenceRows, faultRows } from '../../../reports/model/campaign-evidence.js';
import { emptyTally, type Tally } from '../../../src/search/campaign/tally.js';

const cell = (durability: number, pram: number, underKill: number) => ({
  valid: 1,
  unknown: 0,
  invalid: 0,
  evidence: {
    durability: { observed: durability, required: 10 },
    pram: { observed: pram, required: 10 },
    'operations under kill': { observed: underKill, required: 1, kind: 'fault' as const },
  },
});
const tally: Tally = {
  ...emptyTally,
  cells: { a: cell(40, 7, 3), b: cell(20, 9, 4) },
  faults: { kill: 12, partition: 0 },
};

test('evidenceRows adds up the evidence of all cells, and names the cell with the least', () => {
  expect(evidenceRows(tally)).toEqual([
    { name: 'pram', total: 16, least: { cell: 'a', observed: 7, required: 10 }, isInsufficient: true },
    {
      name: 'durability',
      total: 60,
      least: { cell: 'b', observed: 20, required: 10 },
      isInsufficient: false,
    },
  ]);
});

test('a claim that is implied by one with enough evidence is sufficient, names that claim, and is listed after it', () => {
  const evidence = { pram: { observed: 1, required: 10 }, linearizability: { observed: 30, required: 10 } };
  const [, pram] = evidenceRows({ ...tally, cells: { a: { ...cell(0, 0, 0), evidence } } });
  expect(pram).toMatchObject({ name: 'pram', isInsufficient: false, impliedBy: 'linearizability' });
});

test('faults that were never injected come first', () => {
  expect(faultRows(tally)).toEqual([
    { kind: 'partition', injected: 0, operations: 0, effect: '' },
    { kind: 'kill', injected: 12, operations: 7, effect: '' },
  ]);
  expect(describeCampaignFaults(tally)).toBe('Faults: partition 0×, kill 12×.');
});
