import { OPERATIONS_BEGIN } from '../cluster/real-time.js';

const note = /^--- (.*) at (\d+(?:\.\d+)?) ms$/;
const said = /^(\d+(?:\.\d+)?) (.*)$/s;

/** Returns whether the controller wrote a line of a real node's log, and not the node. */
export const isControllerNote = (line: string): boolean => note.test(line);

/** Returns the time at which operations began, if the line is the controller's note of it. */
export function beginningIn(line: string): number | undefined {
  const [, what, ms] = note.exec(line) ?? [];
  return what === OPERATIONS_BEGIN ? Number(ms) : undefined;
}

/**
 * Returns a function that converts the lines of a real node's log to the run's time, in the format of a simulation:
 * `<milliseconds> <text>`. Servers count from their own start, and the controller's notes from the creation of the
 * cluster. Lines from before the first operation get time 0. Logs without the note that operations begin stay as they are.
 * @param beganMs time at which operations began, by the clock of the controller's notes
 */
export function lineAligner(beganMs: number | undefined): (line: string) => string {
  if (beganMs === undefined) return (line) => line;
  let startedMs: number | undefined;
  const at = (ms: number): string => Math.max(0, ms - beganMs).toFixed(3);
  return (line) => {
    const [, what, ms] = note.exec(line) ?? [];
    if (what !== undefined) {
      if (what === 'started') startedMs = Number(ms);
      return `${at(Number(ms))} --- ${what}`;
    }
    const [, own, words] = said.exec(line) ?? [];
    return own === undefined || startedMs === undefined ? line : `${at(startedMs + Number(own))} ${words}`;
  };
}

/** Converts a whole log to the run's time; see `lineAligner`. */
export function alignLog(text: string): string {
  const lines = text.split('\n');
  const began = lines.map(beginningIn).find((ms) => ms !== undefined);
  return lines.map(lineAligner(began)).join('\n');
}
