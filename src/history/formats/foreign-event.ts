import type { ConsumerEvents, EventType, ExactValues, SourcePosition, Value } from '../event.js';
import { formatJson } from '../format-json.js';

/** An event as its source has it, with named fields whose values are not interpreted yet. */
export interface ForeignEvent {
  /** Number of the event's first line, from 1. */
  readonly line: number;
  /** The event's own `index` in the source, if it has one. */
  readonly index?: number | undefined;
  readonly type: EventType;
  /** A number or a name; absent if the source has only one process. */
  readonly process?: Value | undefined;
  readonly f?: Value | undefined;
  readonly key?: Value | undefined;
  readonly value?: Value | undefined;
  readonly exact?: ExactValues;
  /** Nanoseconds. */
  readonly time?: number | undefined;
  readonly error?: Value | undefined;
  readonly node?: Value | undefined;
  readonly user?: Value | undefined;
  readonly isFinal?: boolean;
  readonly consumer?: ConsumerEvents | undefined;
  /** True if the source has no real times: its order says nothing about events of different processes. */
  readonly isUntimed?: boolean;
}

/** Returns the place of an event in its source. */
export const sourceOf = ({ line, index }: ForeignEvent): SourcePosition => ({
  line,
  ...(index !== undefined && { index }),
});

/** Returns a shortened value for an error message. */
export function show(value: unknown): string {
  const text =
    value === undefined ? 'missing' : formatJson(typeof value === 'string' ? value.slice(0, 60) : value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}
