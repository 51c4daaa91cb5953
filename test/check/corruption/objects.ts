import type { Value } from '../../../src/history/event.js';
import {
  type Corruption,
  type DataType,
  finalSteps,
  GARBAGE,
  isOk,
  type Position,
  type Random,
  type Step,
  successful,
  withFinals,
} from './corruption.js';

const LENGTH = 40;
const times = (step: (index: number) => Step | readonly Step[]): Step[] =>
  Array.from({ length: LENGTH }, (_, index) => step(index + 1)).flat();
const call = (random: Random, f: string, input: Value, value: Value = input): Step => ({
  process: random(3),
  f,
  input,
  value,
});
const failed = (step: Step): Step => ({ ...step, type: 'fail' });
const listOf = ({ value }: Step): readonly Value[] => value as readonly Value[];
const without = (step: Step, element: Value | undefined): Value[] =>
  listOf(step).filter((other) => other !== element);

/** A corruption of the result of one successful operation: `wrong` returns the new result, or undefined. */
const ofResult = (
  name: Corruption['name'],
  violates: readonly string[],
  f: string,
  wrong: (step: Step, position: Position) => Value | undefined,
): Corruption => ({
  name,
  violates,
  apply(step, position) {
    const value = step.f === f && isOk(step) ? wrong(step, position) : undefined;
    return value === undefined ? undefined : position.returning(value);
  },
});

/** A corruption of all final reads, applied for each operation that `concerns` selects. */
const ofFinals = (
  name: Corruption['name'],
  violates: readonly string[],
  concerns: (step: Step, position: Position) => boolean,
  wrong: (final: Step, step: Step) => Value,
): Corruption => ({
  name,
  violates,
  apply: (step, position) =>
    concerns(step, position) ? withFinals(position.all, (final) => wrong(final, step)) : undefined,
});
const acknowledged =
  (f: string) =>
  (step: Step): boolean =>
    step.f === f && isOk(step);
const refused =
  (f: string) =>
  (step: Step): boolean =>
    step.f === f && !isOk(step);
const once = (_: Step, { before }: Position): boolean => before.length === 0;

/** Corruptions of the reads of a collection that only grows. */
const ofGrowingCollection = (add: string, atEnd: readonly string[]): Corruption[] => [
  ofResult(
    'invent: a read has an element that was never added',
    ['set-full', 'linearizability'],
    'read',
    (read) => [...listOf(read), GARBAGE],
  ),
  ofResult('duplicate: a read has an element twice', ['set-full', 'linearizability'], 'read', (read) =>
    listOf(read).length > 0 ? [...listOf(read), ...listOf(read).slice(-1)] : undefined,
  ),
  ofResult(
    'reorder: a read has an element that is added later',
    ['set-full', 'linearizability'],
    'read',
    (read, { after }) => {
      const [later] = successful(after, add);
      return later && [...listOf(read), later.value];
    },
  ),
  ofResult('delay: a read misses the newest element', ['set-recency', 'linearizability'], 'read', (read) =>
    listOf(read).length > 0 ? listOf(read).slice(0, -1) : undefined,
  ),
  ofFinals(
    'drop: an element is missing at the end',
    ['set-full', 'set-recency', ...atEnd],
    acknowledged(add),
    (final, { value }) => without(final, value),
  ),
  ofFinals('drop: everything is missing at the end', ['set-full', 'set-recency', ...atEnd], once, () => []),
  ofFinals(
    'invent: a failed addition is present at the end',
    ['set-full', ...atEnd.slice(0, 1)],
    refused(add),
    (final, { value }) => [...listOf(final), value],
  ),
];

function growing(add: string, random: Random): Step[] {
  const elements: Value[] = [];
  const steps = times((index) => {
    const choice = random(8);
    if (choice < 3) return call(random, 'read', null, [...elements]);
    if (choice < 4) return failed(call(random, add, index));
    elements.push(index);
    return call(random, add, index);
  });
  return [...steps, ...finalSteps('read', elements)];
}

const withoutModel = (corruption: Corruption): Corruption => ({
  ...corruption,
  violates: corruption.violates.filter((name) => name !== 'linearizability'),
});

const growOnlySet: DataType = {
  name: 'set',
  generate: (random) => growing('add', random),
  corruptions: [
    ...ofGrowingCollection('add', ['set-total', 'eventual-visibility']).map(withoutModel),
    ofFinals(
      'delay: one node never gets an element',
      ['eventual-visibility'],
      acknowledged('add'),
      (final, { value }) => (final.node === 'n2' ? without(final, value) : final.value),
    ),
    ofFinals(
      'invent: an element that was never added is present at the end',
      ['set-full', 'set-total'],
      once,
      (final) => [...listOf(final), GARBAGE],
    ),
    ofFinals(
      'duplicate: an element appears twice at the end',
      ['set-full', 'set-total'],
      acknowledged('add'),
      (final, { value }) => [...listOf(final), value],
    ),
  ],
};

const setWithRemovals: DataType = {
  name: 'set',
  generate(random) {
    const elements: Value[] = [];
    const steps = times((index) => {
      const choice = random(4);
      if (choice === 0) return call(random, 'read', null, [...elements]);
      if (choice === 1 && elements.length > 0)
        return call(random, 'remove', elements.splice(random(elements.length), 1)[0] ?? null);
      elements.push(index);
      return call(random, 'add', index);
    });
    return [...steps, ...finalSteps('read', elements)];
  },
  corruptions: [
    ofFinals(
      'duplicate: a removed element reappears at the end',
      ['no-resurrection', 'set-total'],
      acknowledged('remove'),
      (final, { value }) => [...listOf(final), value],
    ),
    ofResult(
      'delay: a removed element reappears after a read without it',
      ['no-resurrection'],
      'read',
      (read, { before }) => {
        const previous = before.findLastIndex(({ f }) => f === 'read');
        const removal = successful(before.slice(0, Math.max(0, previous)), 'remove').at(-1);
        return removal && [...listOf(read), removal.value];
      },
    ),
    ofFinals(
      'drop: an element that was never removed is missing at the end',
      ['set-total', 'set-full', 'eventual-visibility'],
      (step, { all }) => step.f === 'add' && listOf(all.at(-1) as Step).includes(step.value),
      (final, { value }) => without(final, value),
    ),
  ],
};

/** Corrupts a read of a log that has at least two entries. The final reads show the true order. */
const ofLogRead = (name: Corruption['name'], wrong: (entries: readonly Value[]) => Value): Corruption =>
  ofResult(name, ['log-prefix', 'linearizability'], 'read', (read) =>
    listOf(read).length > 1 ? wrong(listOf(read)) : undefined,
  );

const appendLog: DataType = {
  name: 'append-log',
  generate: (random) => growing('append', random),
  corruptions: [
    ...ofGrowingCollection('append', []),
    ofLogRead('reorder: a read has its entries in a different order', (entries) => entries.toReversed()),
    ofLogRead('drop: a read skips the first entry', (entries) => entries.slice(1)),
    ofLogRead('duplicate: a read repeats the first entry', (entries) => [...entries.slice(0, 1), ...entries]),
    ofLogRead('invent: a read has a different first entry', (entries) => [GARBAGE, ...entries.slice(1)]),
  ],
};

const counterAtEnd = ['counter-bounds', 'counter-total', 'eventual-visibility'];
const counter: DataType = {
  name: 'counter',
  generate(random) {
    let sum = 0;
    const steps = times(() => {
      const [choice, amount] = [random(8), 1 + random(5)];
      if (choice < 3) return call(random, 'read', null, sum);
      if (choice < 4) return failed(call(random, 'add', amount));
      const signed = choice < 5 ? -amount : amount;
      sum += signed;
      return call(random, 'add', signed);
    });
    // The first read shows that the counter starts at 0.
    return [call(random, 'read', null, 0), ...steps, ...finalSteps('read', sum)];
  },
  corruptions: [
    ofResult(
      'delay: a read misses the latest change',
      ['counter-bounds'],
      'read',
      ({ value }, { before }) => {
        const latest = successful(before, 'add').at(-1);
        return latest && Number(value) - Number(latest.value);
      },
    ),
    ofResult(
      'reorder: a read includes a later change',
      ['counter-bounds'],
      'read',
      ({ value }, { after }) => {
        const [later] = successful(after, 'add');
        return later && Number(value) + Number(later.value);
      },
    ),
    ofFinals(
      'drop: a change is lost',
      counterAtEnd,
      acknowledged('add'),
      (final, { value }) => Number(final.value) - Number(value),
    ),
    ofFinals(
      'duplicate: a change counts twice',
      counterAtEnd,
      acknowledged('add'),
      (final, { value }) => Number(final.value) + Number(value),
    ),
    ofFinals(
      'invent: a failed change counts',
      counterAtEnd,
      refused('add'),
      (final, { value }) => Number(final.value) + Number(value),
    ),
  ],
};

type Balances = Readonly<Record<string, number>>;
const ofBalances = (
  name: Corruption['name'],
  wrong: (balances: Balances) => Balances | undefined,
): Corruption => ofResult(name, ['bank-totals'], 'read', ({ value }) => wrong(value as Balances));

const bank: DataType = {
  name: 'bank',
  generate(random) {
    let [a, b] = [500, 500];
    const initial = call(random, 'initial', { a, b });
    return [
      initial,
      ...times(() => {
        if (random(2) === 0) return call(random, 'read', null, { a, b });
        const amount = 1 + random(9);
        [a, b] = [a - amount, b + amount];
        return call(random, 'transfer', { from: 'a', to: 'b', amount });
      }),
    ];
  },
  corruptions: [
    ofBalances('drop: a read lacks an account', ({ a = 0 }) => ({ a })),
    ofBalances('drop: a read lacks all accounts', () => ({})),
    ofBalances('duplicate: a deposit counts twice', ({ a = 0, b = 0 }) => ({ a, b: b + 3 })),
    ofBalances('invent: a read has another account', (balances) => ({ ...balances, c: 1 })),
    ofBalances('invent: an account is overdrawn', () => ({ a: -1, b: 1001 })),
    ofBalances('delay: one account is stale', ({ a = 0 }) => (a === 500 ? undefined : { a, b: 500 })),
  ],
};

/** Returns the history without the step at a position, as if it had never been invoked. */
const omitting = ({ before, after }: Position): Step[] => [...before, ...after];
const tokenOf = ({ value }: Step): number => Number(value);

const lock: DataType = {
  name: 'lock',
  generate: () =>
    times((index) => {
      const [process, token] = [index % 3, 10 * index];
      return [
        { process, f: 'acquire', value: token },
        { process, f: 'fenced-write', input: token, value: token },
        { process, f: 'release', value: null },
      ];
    }),
  corruptions: [
    {
      name: 'drop: the lock is granted without a release',
      violates: ['mutual-exclusion'],
      apply: (step, position) =>
        step.f === 'release' && position.after.length > 0 ? omitting(position) : undefined,
    },
    ...[0, 1].flatMap((less): Corruption[] => [
      ofResult(
        less ? 'reorder: a token is smaller than the last' : 'duplicate: a token is granted again',
        ['fencing'],
        'acquire',
        (_, { before }) => {
          const previous = successful(before, 'acquire').at(-1);
          return previous && tokenOf(previous) - less;
        },
      ),
      {
        name: less
          ? 'reorder: a token is smaller than that of an expired lease'
          : 'duplicate: the token of an expired lease is granted again',
        violates: ['fencing'],
        apply(step, { before, after }) {
          const previous = successful(before, 'acquire').at(-1);
          if (step.f !== 'acquire' || !previous) return undefined;
          // The previous holder never releases the lock.
          return [...before.slice(0, -1), { ...step, value: tokenOf(previous) - less }, ...after];
        },
      },
    ]),
    {
      name: 'delay: a write with the previous token is accepted',
      violates: ['fencing'],
      apply(step, { before, after }) {
        const stale = successful(before, 'fenced-write').at(-1);
        return step.f === 'fenced-write' && stale ? [...before, step, stale, ...after] : undefined;
      },
    },
  ],
};

const earlierResult =
  (f: string) =>
  (_: Step, { before }: Position): Value | undefined =>
    successful(before, f).at(-1)?.value;

const ids: DataType = {
  name: 'unique-ids',
  generate: (random) =>
    times((index) => call(random, 'generate', null, random(2) === 0 ? index : { id: index })),
  corruptions: [
    ofResult('duplicate: an ID is returned again', ['unique-ids'], 'generate', earlierResult('generate')),
  ],
};

const echo: DataType = {
  name: 'echo',
  generate: (random) => times((index) => call(random, 'echo', `message ${index}`)),
  corruptions: [
    ofResult('drop: the response is empty', ['echo'], 'echo', () => null),
    ofResult('invent: the response is garbage', ['echo'], 'echo', () => GARBAGE),
    ofResult('delay: the response belongs to the previous request', ['echo'], 'echo', earlierResult('echo')),
  ],
};

const rows: DataType = {
  name: 'rows',
  generate: (random) =>
    times((index) => {
      const insert = call(random, 'insert', `row ${index}`, index);
      return [insert, { ...insert, f: 'look-up', input: null, value: { id: index, row: `row ${index}` } }];
    }),
  corruptions: [
    ofResult('duplicate: an ID is returned again', ['unique-ids'], 'insert', earlierResult('insert')),
    ofResult(
      'invent: a look-up finds a row that was never inserted',
      ['own-row'],
      'look-up',
      ({ value }) => ({
        ...(value as object),
        row: GARBAGE,
      }),
    ),
    ofResult('delay: a look-up finds the previous row', ['own-row'], 'look-up', ({ value }, { before }) => {
      const previous = successful(before, 'insert').at(-2);
      return previous && { ...(value as object), row: previous.input ?? null };
    }),
  ],
};

/** Repeats a booking for another client, with a period that `period` derives from the booked one. */
const doubleBooking = (
  name: Corruption['name'],
  period: (from: number, to: number) => Value,
): Corruption => ({
  name,
  violates: ['no-double-booking'],
  apply(step, { all }) {
    const { from, to } = step.input as { from: number; to: number };
    return [...all, { ...step, process: 9, input: period(from, to) }];
  },
});

const bookings: DataType = {
  name: 'bookings',
  generate: (random) =>
    times((index) => ({
      ...call(random, 'book', { from: 2 * index, to: 2 * index + 2 }, true),
      key: 'room',
    })),
  corruptions: [
    doubleBooking('duplicate: a period is booked again', (from, to) => ({ from, to })),
    doubleBooking('delay: an overlapping period is booked', (from, to) => ({ from: from + 1, to: to + 1 })),
    doubleBooking(
      'duplicate: a period is booked again, in a notation that cannot be compared',
      (from, to) => ({ from: `${from}:00`, to: `${to}:00` }),
    ),
  ],
};

const pages: DataType = {
  name: 'pages',
  generate(random) {
    const steps = times((index) => {
      const open = { ...call(random, 'open', null, index === 1 ? [] : [index - 1]), key: 'page' };
      return [open, { ...open, f: 'save', input: index, value: null }];
    });
    return [...steps, ...finalSteps('open', [LENGTH], 'page')];
  },
  corruptions: [
    ofResult(
      'delay: a save is based on a stale version',
      ['informed-overwrites'],
      'open',
      (open, { before, after }) => {
        // A client that saves again knows its own earlier version.
        const author = before.at(-1)?.process;
        const isForgotten = !after.some(({ process }) => process === author) && open.process !== author;
        return !open.final && before.length > 2 && isForgotten ? [Number(listOf(open)[0]) - 1] : undefined;
      },
    ),
    ofFinals('drop: the last save is lost', ['informed-overwrites'], once, () => [LENGTH - 1]),
    ofFinals('invent: the last save is replaced by garbage', ['informed-overwrites'], once, () => [GARBAGE]),
  ],
};

const wordOf = ({ input }: Step): string => (input as { text: string }).text;
const wordsOf = ({ value }: Step): string[] => (value as string).split(' ');
const survives = (step: Step, { all }: Position): boolean =>
  step.f === 'type' && wordsOf(all.at(-1) as Step).includes(wordOf(step));
const ofText = (
  name: Corruption['name'],
  concerns: typeof survives,
  wrong: (words: string[], step: Step) => string[],
): Corruption =>
  ofFinals(name, ['intention-preservation'], concerns, (final, step) =>
    wrong(wordsOf(final), step).join(' '),
  );

const texts: DataType = {
  name: 'texts',
  generate(random) {
    const words: string[] = [];
    const steps = times((index) => {
      const choice = random(6);
      if (choice === 0 && words.length > 0)
        return call(random, 'erase', null, words.splice(random(words.length), 1)[0]);
      const typing = call(random, 'type', { text: `word${index}` }, null);
      if (choice === 1) return failed(typing);
      words.splice(random(words.length + 1), 0, `word${index}`);
      return typing;
    });
    return [...steps, ...finalSteps('read', words.join(' '))];
  },
  corruptions: [
    ofText('drop: a word is missing', survives, (words, step) =>
      words.filter((word) => word !== wordOf(step)),
    ),
    ofText('duplicate: a word appears twice', survives, (words, step) => [...words, wordOf(step)]),
    ofText('invent: there is a word that was never typed', once, (words) => [...words, 'garbage']),
    ofText('invent: a failed insertion is present', refused('type'), (words, step) => [
      ...words,
      wordOf(step),
    ]),
    ofText('reorder: the letters of a word are reversed', survives, (words, step) =>
      words.map((word) => (word === wordOf(step) ? [...word].reverse().join('') : word)),
    ),
    ofText('delay: an erased word is still present', acknowledged('erase'), (words, { value }) => [
      ...words,
      value as string,
    ]),
    {
      name: 'drop: all words are missing, and one erasure has an unknown outcome',
      violates: ['intention-preservation'],
      apply: (step, position) =>
        once(step, position)
          ? [{ process: 9, f: 'erase', value: null, type: 'info' }, ...withFinals(position.all, () => '')]
          : undefined,
    },
  ],
};

/** Selects the last change of a key, if it has this name. */
const lastChange =
  (f: string) =>
  (step: Step, { after }: Position): boolean =>
    step.f === f && !after.some((later) => later.key === step.key && !later.final);
const ofRecord = (name: Corruption['name'], f: string, value: Value): Corruption =>
  ofFinals(name, ['record-total', 'linearizability'], lastChange(f), (final, { key }) =>
    final.key === key ? value : final.value,
  );

const records: DataType = {
  name: 'key-value',
  generate(random) {
    const state = new Map<string, Value>();
    const steps = times((index) => {
      const key = `k${random(8)}`;
      const step = random(3) === 0 ? call(random, 'delete', null) : call(random, 'put', `value ${index}`);
      state.set(key, step.value);
      return { ...step, key };
    });
    return [...steps, ...[...state].flatMap(([key, value]) => finalSteps('get', value, key))];
  },
  corruptions: [
    ofRecord('drop: a record is missing at the end', 'put', null),
    ofRecord('invent: a record ends with a value that was never written', 'put', 'garbage'),
    {
      name: 'drop: the last overwrite of a record is lost',
      violates: ['record-total', 'linearizability'],
      apply: (step, position) =>
        lastChange('put')(step, position)
          ? [...position.before, step, { ...step, input: 'lost', value: 'lost' }, ...position.after]
          : undefined,
    },
    ofRecord('delay: a deleted record is still present', 'delete', 'value 1'),
  ],
};

/** Data types other than registers, transactions, queues and logs with offsets. */
export const objects = {
  growOnlySet,
  setWithRemovals,
  appendLog,
  counter,
  bank,
  lock,
  ids,
  echo,
  rows,
  bookings,
  pages,
  texts,
  records,
};
