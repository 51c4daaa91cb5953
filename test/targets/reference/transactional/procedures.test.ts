import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../src/history/event.js';
import { isReadStep, keyOfStep, type Step } from '../../../../src/history/steps.js';
import { type Procedure, procedures } from '../../../../targets/reference/transactional/procedures.js';

/** Runs a procedure in isolation on these registers. Returns its result, or the reason for its rollback. */
function run(procedure: Procedure | undefined, registers: Record<string, Value>): Value {
  const done: Step[] = [];
  for (;;) {
    const step = procedure?.next(done);
    if (!step) return procedure?.result(done) ?? null;
    if ('rollback' in step) return step.rollback;
    if (isReadStep(step)) done.push([step[0], step[1], registers[keyOfStep(step)] ?? null]);
    else {
      registers[keyOfStep(step)] = step[2] ?? null;
      done.push(step);
    }
  }
}

describe('a transfer', () => {
  const transfer = procedures.get('transfer')?.({ from: 'a', to: 'b', amount: 30 });

  test('moves money between accounts, which start at 100', () => {
    const accounts = { b: 5 };
    run(transfer, accounts);
    expect(accounts).toEqual({ a: 70, b: 35 });
    expect(run(procedures.get('multi-read')?.({ a: null, b: null }), accounts)).toEqual({ a: 70, b: 35 });
  });

  test('rolls back if the funds are insufficient', () => {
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

  test('goes off call if another one stays on call', () => {
    const doctors = {};
    expect(run(procedures.get('shift')?.(leaving as unknown as Value), doctors)).toHaveLength(3);
    expect(doctors).toEqual({ alice: 'off 2' });
  });

  test('stays on call if the other one is off, and the result omits the write', () => {
    const doctors = { bob: 'off 1' };
    expect(run(procedures.get('shift')?.(leaving as unknown as Value), doctors)).toEqual([
      ['r', 'alice', null],
      ['r', 'bob', 'off 1'],
    ]);
    expect(doctors).toEqual({ bob: 'off 1' });
  });
});

test('a predicate that never matched selects an empty list', () => {
  expect(run(procedures.get('selection')?.([['r', 'group', null]]), {})).toEqual([['r', 'group', []]]);
});

test('other request types have no procedure', () => {
  expect(procedures.get('write')?.(null)).toBeUndefined();
});
