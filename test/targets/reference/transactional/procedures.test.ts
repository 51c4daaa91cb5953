import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../src/history/event.js';
import { isReadStep, keyOfStep, type Step } from '../../../../src/history/steps.js';
import { type Procedure, procedureOf } from '../../../../targets/reference/transactional/procedures.js';

/** Runs a procedure alone, on registers with these values. Returns its result, or why it gave up. */
function run(procedure: Procedure | undefined, registers: Record<string, Value>): Value {
  const done: Step[] = [];
  for (;;) {
    const step = procedure?.next(done);
    if (!step) return procedure?.answer(done) ?? null;
    if ('refusal' in step) return step.refusal;
    if (isReadStep(step)) done.push([step[0], step[1], registers[keyOfStep(step)] ?? null]);
    else {
      registers[keyOfStep(step)] = step[2] ?? null;
      done.push(step);
    }
  }
}

describe('a transfer', () => {
  const transfer = procedureOf('transfer', { from: 'a', to: 'b', amount: 30 });

  test('moves money between accounts, which have 100 in the beginning', () => {
    const accounts = { b: 5 };
    run(transfer, accounts);
    expect(accounts).toEqual({ a: 70, b: 35 });
    expect(run(procedureOf('multi-read', { a: null, b: null }), accounts)).toEqual({ a: 70, b: 35 });
  });

  test('is refused where there is too little', () => {
    const accounts = { a: 20, b: 5 };
    expect(run(transfer, accounts)).toBe('a has only 20');
    expect(accounts).toEqual({ a: 20, b: 5 });
  });
});

describe('a doctor', () => {
  const leaving: readonly Step[] = [
    ['r', 'alice', null],
    ['r', 'bob', null],
    ['w', 'alice', 'off 2'],
  ];

  test('leaves if another one stays', () => {
    const doctors = {};
    expect(run(procedureOf('shift', leaving as unknown as Value), doctors)).toHaveLength(3);
    expect(doctors).toEqual({ alice: 'off 2' });
  });

  test('stays if the other one has left, and the result says so', () => {
    const doctors = { bob: 'off 1' };
    expect(run(procedureOf('shift', leaving as unknown as Value), doctors)).toEqual([
      ['r', 'alice', null],
      ['r', 'bob', 'off 1'],
    ]);
    expect(doctors).toEqual({ bob: 'off 1' });
  });
});

test('a selection of rows that never were is empty', () => {
  expect(run(procedureOf('selection', [['r', 'group', null]]), {})).toEqual([['r', 'group', []]]);
});

test('there is no procedure of any other name', () => {
  expect(procedureOf('write', null)).toBeUndefined();
});
