import { Option } from '@commander-js/extra-typings';
import type { Deadline } from '../checkers/checker.js';
import { deadlineIn } from '../run/deadline-in.js';
import { parseDuration } from './parse-values.js';

/** The option that limits the time of a command's checkers. */
export const timeoutOption = new Option(
  '--timeout <duration>',
  'time limit for checking the history; guarantees that are not decided by then are unknown',
).argParser(parseDuration);

/** Starts the time limit of `--timeout`. Returns undefined without the option. */
export const startTimeout = (timeoutMs: number | undefined): Deadline | undefined =>
  timeoutMs === undefined ? undefined : deadlineIn(timeoutMs);
