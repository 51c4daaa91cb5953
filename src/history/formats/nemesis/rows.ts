import { NEMESIS, type Value } from '../../event.js';
import type { ForeignEvent } from '../foreign-event.js';
import type { OperationRow } from '../operation-row.js';
import { type NemesisAction, nameOf } from './action.js';
import { Meanings } from './meaning.js';
import { targetsOf } from './targets.js';

/**
 * Returns the events of a nemesis whose actions the source records as whole operations, with a start and an end. Each
 * fault then lasts as long as its row says, and several may overlap; unless there are also rows that end faults, such
 * as `heal`.
 */
export function eventsOfNemesisRows(rows: readonly OperationRow[]): ForeignEvent[] {
  const actions = rows.map(actionOf);
  const meanings = new Meanings(actions);
  const told = actions.map((action) => meanings.of(action));
  const hasEndings = told.some(({ does }) => does === 'end');
  const events = rows.flatMap((row, index): ForeignEvent[] => {
    const { line, f, input, output, error, start, end, type } = row;
    const same = { line, process: NEMESIS, type: 'info' } as const;
    const meaning = told[index];
    if (hasEndings || meaning?.does !== 'begin') {
      return [
        { ...same, f, value: input, time: start },
        { ...same, f, value: output, error, time: end },
      ];
    }
    const called = nameOf(f);
    const fault = { id: `${called} ${index + 1}`, kind: meaning.kind };
    const targets = targetsOf(actions[index] as NemesisAction, meaning.kind) as {
      readonly [field: string]: Value;
    };
    const injected = { ...same, f: 'inject', value: { ...fault, called, ...targets }, time: start };
    // A row without an end has an unknown outcome.
    return type === 'info' && end === start
      ? [injected]
      : [injected, { ...same, f: 'heal', value: fault, time: end }];
  });
  return events.sort((a, b) => (a.time ?? 0) - (b.time ?? 0));
}

const actionOf = ({ f, input, output, start, end }: OperationRow): NemesisAction => ({
  name: nameOf(f),
  asked: input ?? null,
  result: output ?? null,
  from: start,
  to: end,
});
