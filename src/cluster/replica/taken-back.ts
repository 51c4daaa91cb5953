/** A write that a replica rolled back, because the log that all nodes share has another entry in its place. */
export interface TakenBackWrite {
  readonly key: string;
  /** The value that was written, as JSON; for a statement, its argument. */
  readonly value: unknown;
  /** Position of the write in the replica's log, and the term of the leader that appended it. */
  readonly at: number;
  readonly term: number;
}

/** Returns the log's line about a write that was rolled back, such as `takes back "x" = 2, place 5 of term 1`. */
export function formatTakenBack({ key, value, at, term }: TakenBackWrite): string {
  return `takes back ${JSON.stringify(key)} = ${JSON.stringify(value)}, place ${at} of term ${term}`;
}

const line = /^(?:[^"]*: )?takes back ("(?:[^"\\]|\\.)*") = (.*), place (\d+) of term (\d+)$/;

/**
 * Parses a log's line about a write that was rolled back; returns undefined for other lines. The line may have a
 * prefix, such as a partition.
 */
export function parseTakenBack(text: string): TakenBackWrite | undefined {
  const [, key, value, at, term] = line.exec(text) ?? [];
  if (key === undefined || value === undefined) return undefined;
  try {
    return {
      key: JSON.parse(key) as string,
      value: JSON.parse(value) as unknown,
      at: Number(at),
      term: Number(term),
    };
  } catch {
    return undefined;
  }
}
