import type { Whole } from 'porcupine-ts';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/format-json.js';
import type { ObjectModel } from './object-model.js';
import { Unfit } from './unfit.js';
import { type Fields, isFields, numberOf } from './values.js';

/** Accounts between which money is transferred, and which are read together. */
export const bank: ObjectModel = {
  name: 'bank',
  summary: 'accounts between which money is transferred; what they hold at first is what the first read says',
  model: 'bank',
  isToldByFirstRead: true,
  operations: [
    {
      names: ['transfer'],
      takes: '{from: ACCOUNT, to: ACCOUNT, amount: AMOUNT}',
      isBlind: () => true,
      ask({ input }) {
        const { from, to, amount } = fieldsOf(input);
        if (from === undefined || to === undefined) throw new Unfit('a map with from, to and amount');
        return { f: 'transfer', from: accountOf(from), to: accountOf(to), amount: numberOf(amount ?? null) };
      },
    },
    {
      names: ['read', 'get', 'multi-read'],
      takes: '',
      isBlind: ({ output }) => output === null,
      ask: () => ({ f: 'read' }),
      answer: ({ output }) => balancesOf(output),
    },
    {
      names: ['initial'],
      takes: 'BALANCES',
      ask: () => ({ f: 'read' }),
      // An operation that sets the balances may be acknowledged without repeating them.
      answer: ({ input, output }) => balancesOf(isFields(output) ? output : input),
    },
  ],
};

const accountOf = (account: Value): string => (typeof account === 'string' ? account : formatJson(account));

/** An account without a balance holds nothing. */
const balancesOf = (balances: Value): Readonly<Record<string, Whole>> | null =>
  balances === null
    ? null
    : Object.fromEntries(
        Object.entries(fieldsOf(balances)).map(([account, held]) => [account, numberOf(held ?? 0)]),
      );

function fieldsOf(value: Value): Fields {
  if (!isFields(value)) throw new Unfit('a map');
  return value;
}
