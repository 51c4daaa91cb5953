import { createWriteStream, existsSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { chromeTrace, type TraceRecord } from '../../reports/chrome-trace.js';
import type { HistoryEvent } from '../history/event.js';
import { formatEdnEvent } from '../history/formats/edn.js';
import { importEvents, type ImportOptions } from '../history/formats/import.js';
import { formatEvent } from '../history/formats/jsonl.js';
import { formatJson } from '../history/json.js';
import { readNodeLogs } from '../run/node-logs.js';
import { RunFolder } from '../run/run-folder.js';
import { catalogForFile, modulesNamedIn } from '../run/trust.js';
import { builtIn } from './builtins.js';
import { readAsWritten } from './import-options.js';
import { warnOnce } from './output.js';

/** Number of chunks per write. */
const CHUNKS_PER_WRITE = 1_000;

/** The formats of `report --export`. */
export const exportFormats = ['jepsen-edn', 'jsonl', 'chrome-trace'] as const;

type ExportFormat = (typeof exportFormats)[number];

/** Converts a history file or a run directory, and writes the result to `out` or, without it, to stdout. */
export async function exportHistory(
  path: string,
  format: ExportFormat,
  options: ImportOptions,
  out: string | undefined,
): Promise<void> {
  const isRun = statSync(path, { throwIfNoEntry: false })?.isDirectory();
  const chunks = await convert(isRun ? RunFolder.open(path).historyFile : path, format, options);
  const stream = Readable.from(batches(chunks));
  if (out !== undefined) await pipeline(stream, createWriteStream(out));
  else await pipeline(stream, process.stdout, { end: false }).catch(ignoreClosedPipe);
}

/** Returns the converted file in chunks. */
async function convert(path: string, to: ExportFormat, options: ImportOptions): Promise<Iterable<string>> {
  if (to === 'chrome-trace') return traceFile(await readTraceRecord(path, options));
  const events: HistoryEvent[] = [];
  for await (const event of importEvents(path, options)) events.push(event);
  const isKeyed = events.some(({ key }) => key !== undefined);
  const [first] = events;
  if (first && events.some(({ exact }) => exact)) events[0] = { ...first, exact: first.exact ?? {} };
  const format = to === 'jsonl' ? formatEvent : (event: HistoryEvent) => formatEdnEvent(event, { isKeyed });
  return (function* () {
    for (const event of events) yield `${format(event)}\n`;
  })();
}

/** Reads a history and, if it belongs to a run, its plan and logs. */
async function readTraceRecord(path: string, options: ImportOptions): Promise<TraceRecord> {
  const { history } = await readAsWritten(path, options);
  const folder = new RunFolder(dirname(path), warnOnce);
  if (basename(path) !== basename(folder.historyFile)) return { history };
  const groundTruth = folder.readGroundTruth();
  return {
    history,
    ...(existsSync(folder.planFile) && {
      plan: folder.readPlan(catalogForFile(modulesNamedIn(folder.planFile).modules, builtIn)),
    }),
    ...(groundTruth && { groundTruth }),
    logs: readNodeLogs(folder.logs),
  };
}

/** Yields the trace as JSON, one event per line. */
function* traceFile(record: TraceRecord): Generator<string> {
  yield '{"displayTimeUnit":"ms","traceEvents":[';
  let separator = '\n';
  for (const event of chromeTrace(record)) {
    yield `${separator}${formatJson(event)}`;
    separator = ',\n';
  }
  yield '\n]}\n';
}

/** Joins small chunks into larger ones. */
function* batches(chunks: Iterable<string>): Generator<string> {
  let batch: string[] = [];
  for (const chunk of chunks) {
    if (batch.push(chunk) < CHUNKS_PER_WRITE) continue;
    yield batch.join('');
    batch = [];
  }
  yield batch.join('');
}

/** Rethrows an error unless it means that the reader, such as `head`, closed the pipe. */
function ignoreClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EPIPE') throw error;
}
