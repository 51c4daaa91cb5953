import { type HistoryEvent, LOG_SCAN, NEMESIS } from '../../history/event.js';
import type { LogMatch } from '../../history/operation.js';

/** The maximum length of the excerpt of a matching line, and how much of it may precede the match. */
const MAX_EXCERPT = 300;
const MAX_BEFORE_MATCH = 100;

/**
 * Searches node logs for the patterns of `--fail-on-log`. The result becomes the last event of the history, so that
 * checking, shrinking and reporting do not need the logs.
 */
export class LogScanner {
  readonly #patterns: readonly { readonly pattern: string; readonly expression: RegExp }[];
  readonly #matches = new Map<string, LogMatch>();
  #lines = 0;

  constructor(patterns: readonly string[]) {
    this.#patterns = patterns.map((pattern) => ({ pattern, expression: new RegExp(pattern) }));
  }

  /** Whether any line has matched. */
  get hasMatches(): boolean {
    return this.#matches.size > 0;
  }

  /** Searches one or more lines that a node logged. */
  add(node: string, text: string): void {
    for (const line of text.split(/\r?\n/)) {
      this.#lines++;
      for (const { pattern, expression } of this.#patterns) {
        const index = line.search(expression);
        if (index === -1) continue;
        const name = JSON.stringify([node, pattern]);
        const start = line.length > MAX_EXCERPT ? Math.max(0, index - MAX_BEFORE_MATCH) : 0;
        const excerpt = line.slice(start, start + MAX_EXCERPT);
        const first = this.#matches.get(name) ?? { node, pattern, line: excerpt, count: 0 };
        this.#matches.set(name, { ...first, count: first.count + 1 });
      }
    }
  }

  /** Returns the result as the event that follows `last` in a history. */
  eventAfter(last: HistoryEvent | undefined): HistoryEvent {
    return {
      index: (last?.index ?? -1) + 1,
      process: NEMESIS,
      type: 'info',
      f: LOG_SCAN,
      value: { lines: this.#lines, matches: [...this.#matches.values()] },
      time: last?.time ?? 0,
    };
  }
}

/** Returns a scanner for a plan's patterns, or undefined if there are none. */
export const scannerFor = (patterns: readonly string[] | undefined): LogScanner | undefined =>
  patterns?.length ? new LogScanner(patterns) : undefined;
