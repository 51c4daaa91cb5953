import {
  closeSync,
  createReadStream,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
  writeSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { StringDecoder } from 'node:string_decoder';
import { formatOmittedLines, parseLogRecord } from '../api/node-log.js';
import { compareNames } from '../base/collections.js';
import { fileNameFor } from '../base/file-name.js';
import { logFileOf } from '../cluster/log-file.js';
import { OPERATIONS_BEGIN } from '../cluster/real-time.js';
import type { LogScanner } from './controller/log-scanner.js';

/** Formats a line of a log: milliseconds, then the text of the node. */
export function logLine(atMs: number, text: string): string {
  return `${atMs.toFixed(3)} ${text}`;
}

/** Writes the log lines of simulated nodes to `logs/<node>.log`, each with its virtual time. */
export class NodeLogs {
  readonly #dir: string;
  readonly #files = new Map<string, number>();

  constructor(dir: string) {
    this.#dir = dir;
  }

  add(node: string, atMs: number, text: string): void {
    let file = this.#files.get(node);
    if (file === undefined) {
      mkdirSync(this.#dir, { recursive: true });
      file = openSync(join(this.#dir, `${fileNameFor(node)}.log`), 'w');
      this.#files.set(node, file);
    }
    writeSync(file, `${logLine(atMs, text)}\n`);
  }

  close(): void {
    for (const file of this.#files.values()) closeSync(file);
    this.#files.clear();
  }
}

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

/** Maximum size, in bytes, of a log that is read as a whole. */
const MAX_WHOLE = 8_000_000;

/**
 * Reads the logs of all nodes from `logs/<node>.log`, in the order of their names and with the run's time. The middle of long
 * logs is left out, except for the given spans of time. Links are ignored, because the report would then show a file from
 * elsewhere.
 */
export function readNodeLogs(
  folder: string,
  spans: readonly Span[] = [],
): readonly { readonly node: string; readonly text: string }[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith('.log'))
    .map(({ name }) => name)
    .sort(compareNames)
    .map((name) => {
      const file = join(folder, name);
      const isShort = statSync(file).size <= MAX_WHOLE;
      const text = isShort ? alignLog(readFileSync(file, 'utf8')) : shortenLog(file, spans);
      return { node: basename(name, '.log'), text };
    });
}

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

/** The time that splitbrain puts before a line of a replica or server. */
const TIMESTAMP = /^\d+\.\d{3} /;

/**
 * Passes every line that the nodes of a real cluster logged to a scanner, in full and without splitbrain's additions.
 * Returns false if a node has no log.
 */
export async function scanLogFiles(
  scanner: LogScanner,
  dir: string,
  nodes: readonly string[],
): Promise<boolean> {
  const logged = nodes.filter((node) => existsSync(logFileOf(dir, node)));
  for (const node of logged) {
    const input = createReadStream(logFileOf(dir, node));
    for await (const line of createInterface({ input, crlfDelay: Infinity })) {
      if (!isControllerNote(line)) scanner.add(node, line.replace(TIMESTAMP, ''));
    }
  }
  return logged.length === nodes.length;
}
