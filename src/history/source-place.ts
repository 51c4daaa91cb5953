import type { SourcePosition } from './event.js';
import type { Operation } from './operation.js';

/** Returns the place of an event, or of an operation's invocation, in the file that it was read from. */
export const placeOf = ({
  index,
  source,
}: {
  readonly index: number;
  readonly source?: SourcePosition;
}): SourcePosition => source ?? { line: index + 1, index };

/** Returns the place of an operation's completion in the file that it was read from. */
export const completionPositionOf = ({ completedIndex, completedSource }: Operation): SourcePosition =>
  completedSource ?? { line: completedIndex + 1, index: completedIndex };

/** Describes a place in words, such as `line 7, index 12`. */
export const describePosition = ({ line, index }: SourcePosition): string =>
  index === undefined ? `line ${line}` : `line ${line}, index ${index}`;
