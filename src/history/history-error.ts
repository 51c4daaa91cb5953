import type { SourcePosition } from './event.js';
import { describePosition } from './source-place.js';

/** Thrown when events do not form a history; the message says where and why. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  /** Number of the offending line, from 1. */
  readonly line: number;

  /** @param place place of the offending event, or the number of its line */
  constructor(place: SourcePosition | number, text: string) {
    const where = typeof place === 'number' ? { line: place } : place;
    super(`${describePosition(where).replace(/^l/, 'L')}: ${text}`);
    this.line = where.line;
  }
}

/** Thrown when an event has an earlier timestamp than the event before it. */
export class TimeOrderError extends HistoryError {}
