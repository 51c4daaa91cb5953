import { closeSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { formatOmittedLines, parseLogRecord } from '../api/node-log.js';
import { beginningIn, lineAligner } from './align-log.js';

/** Maximum numbers of characters that are kept of a log: at its beginning, at its end, around moments, and of lines for programs. */
const KEPT = 1_000_000;
const MAX_LINE = 2_000;
const CHUNK = 1 << 20;

/** A span of the run's time: its beginning and end, in milliseconds. */
export type Span = readonly [fromMs: number, toMs: number];

/**
 * Shortens a log of any size, with the run's time. The beginning and end, the lines within the given spans, and the lines that
 * programs read are kept. Elsewhere a line says how many were left out.
 */
export function shortenLog(file: string, spans: readonly Span[]): string {
  const align = lineAligner(findBeginning(file));
  const kept: string[] = [];
  const budget = { beginning: KEPT, spans: KEPT, programs: KEPT };
  // The newest lines. The oldest of them are removed when there are too many.
  let end: string[] = [];
  let endBegins = 0;
  let endSize = 0;
  let leftOut = 0;

  const spend = (part: keyof typeof budget, line: string): boolean => {
    if (budget[part] < line.length) return false;
    budget[part] -= line.length + 1;
    return true;
  };
  const keep = (line: string): void => {
    if (leftOut > 0) kept.push(formatOmittedLines(leftOut));
    leftOut = 0;
    kept.push(line);
  };
  const passBy = (line: string): void => {
    const ms = Number.parseFloat(line);
    const isWanted = spans.some(([from, to]) => ms >= from && ms <= to) && spend('spans', line);
    if (isWanted || (isForPrograms(line) && spend('programs', line))) keep(line);
    else leftOut++;
  };
  for (const raw of linesOf(file)) {
    const line = align(raw);
    if (budget.beginning > 0) {
      budget.beginning -= line.length + 1;
      kept.push(line);
      continue;
    }
    end.push(line);
    endSize += line.length + 1;
    while (endSize > KEPT) {
      const oldest = end[endBegins++] as string;
      endSize -= oldest.length + 1;
      passBy(oldest);
    }
    if (endBegins > 100_000) {
      end = end.slice(endBegins);
      endBegins = 0;
    }
  }
  for (const line of end.slice(endBegins)) keep(line);
  return kept.join('\n');
}

function isForPrograms(line: string): boolean {
  const text = line.slice(line.indexOf(' ') + 1);
  return text.startsWith('--- ') || parseLogRecord(text) !== undefined;
}

function findBeginning(file: string): number | undefined {
  for (const line of linesOf(file)) {
    const ms = line.startsWith('--- ') ? beginningIn(line) : undefined;
    if (ms !== undefined) return ms;
  }
  return undefined;
}

/** Yields the lines of a file, each cut to a readable length. */
function* linesOf(file: string): Generator<string> {
  const descriptor = openSync(file, 'r');
  const decoder = new StringDecoder('utf8');
  const chunk = Buffer.alloc(CHUNK);
  let rest = '';
  let cut = 0;
  const whole = (line: string): string => {
    const missing = cut + Math.max(0, line.length - MAX_LINE);
    cut = 0;
    return missing > 0 ? `${line.slice(0, MAX_LINE)}… ${missing} more characters` : line;
  };
  try {
    for (;;) {
      const length = readSync(descriptor, chunk);
      if (length === 0) break;
      const lines = decoder.write(chunk.subarray(0, length)).split('\n');
      lines[0] = rest + (lines[0] as string);
      rest = lines.pop() as string;
      for (const line of lines) yield whole(line);
      // A line may be as long as the file.
      if (rest.length > MAX_LINE) {
        cut += rest.length - MAX_LINE;
        rest = rest.slice(0, MAX_LINE);
      }
    }
    if (rest !== '') yield whole(rest);
  } finally {
    closeSync(descriptor);
  }
}
