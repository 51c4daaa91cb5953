import { Option } from '@commander-js/extra-typings';
import { parseDuration } from './parse-values.js';

/** The option that limits the time of a command's checkers. */
export const timeoutOption = new Option(
  '--timeout <duration>',
  'time limit for checking the history; guarantees that are not decided by then are unknown',
).argParser(parseDuration);
