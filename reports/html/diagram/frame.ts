import { truncate } from '../../../src/base/escape.js';
import { widthOf } from '../../terminal/text.js';

/** Width of a character in the labels of diagrams, in pixels. */
const CHARACTER_WIDTH = 7.3;

/** Returns the width of a label in pixels. */
export const labelWidth = (text: string): number => widthOf(text) * CHARACTER_WIDTH;

/** Truncates a label to a width in pixels. */
export const fitLabel = (text: string, width: number): string =>
  truncate(text, Math.floor(width / CHARACTER_WIDTH));

/** The coordinate system of a space-time diagram, in pixels. */
export interface Frame {
  /** Width of the column of row labels. */
  readonly gutter: number;
  readonly width: number;
  /** Lower edge of the last row. */
  readonly bottom: number;
  /** Returns the x coordinate of a time. Times after the last event map to the right edge. */
  readonly x: (time: number) => number;
  /** Returns the x coordinate at which a message is sent or received. Distinct times are kept slightly apart. */
  readonly messageX: (time: number) => number;
  /** Returns the y coordinate of a row's center. */
  readonly y: (row: string) => number;
  readonly formatTime: (time: number) => string;
  /** Returns the playback step in which a time is reached: the number of the last operation invoked by then. */
  readonly stepAt: (time: number) => number;
}
