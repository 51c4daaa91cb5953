import { type HistoryEvent, type OperationError, type Value } from '../../event.js';

/** An action of a nemesis in a history of another tool. */
export interface NemesisAction {
  /** Name of the action in the file, such as `start-partition`. */
  readonly name: string;
  /** Argument of the action: often a kind of target, such as `majority`. */
  readonly asked: Value;
  /** Result of the action; equals `asked` if the file has only one event for an action. */
  readonly result: Value;
  readonly error?: OperationError;
  /** Nanoseconds at which the action began, and at which it was done. */
  readonly from: number;
  readonly to: number;
}

/** Returns whether a source's process name stands for the nemesis. */
export const isNemesis = (process: Value | undefined): boolean =>
  typeof process === 'string' && /^:?nemesis$/i.test(process);

/** Returns the name of a nemesis' action. In Jepsen it can also be a vector of keywords. */
export const nameOf = (f: Value | undefined): string => {
  if (Array.isArray(f)) return (f as readonly Value[]).map(nameOf).join('-');
  return typeof f === 'string' ? f : 'unknown';
};

/**
 * Joins the events of a nemesis to actions. Jepsen records each action twice, at its beginning and its end, both as
 * `info` and under the same name; other tools record it once. How often names are repeated shows which of the two a
 * file does.
 */
export function actionsOf(events: readonly HistoryEvent[]): NemesisAction[] {
  const runs: HistoryEvent[][] = [];
  for (const event of events) {
    const run = runs.at(-1);
    if (run?.[0]?.f === event.f) run.push(event);
    else runs.push([event]);
  }
  // The second event of the last action may be missing.
  const whole = runs.length > 1 ? runs.slice(0, -1) : runs;
  const isTwice = whole.filter(({ length }) => length % 2 === 0).length * 2 >= whole.length;
  const step = isTwice ? 2 : 1;
  return runs.flatMap((run) =>
    run.flatMap((begun, index) =>
      index % step === 0 ? [action(begun, run[index + step - 1] ?? begun)] : [],
    ),
  );
}

function action(begun: HistoryEvent, ended: HistoryEvent): NemesisAction {
  const error = ended.error ?? begun.error;
  return {
    name: begun.f,
    asked: begun.value,
    result: ended.value,
    ...(error && { error }),
    from: begun.time,
    to: ended.time,
  };
}
