import { isJepsenLogLine } from './jepsen-log.js';
import { isAwdit } from './sessions/awdit.js';
import { isDbcop } from './sessions/dbcop.js';
import { isPlume } from './sessions/plume.js';

/** A file format for histories. */
export interface Format {
  readonly name: string;
  readonly summary: string;
}

/** The file formats that can be read. */
export const formats = [
  { name: 'jsonl', summary: "splitbrain's own: one event per line, as JSON" },
  { name: 'edn', summary: "Jepsen's history.edn, Knossos' and Elle's data, Porcupine's key-value logs" },
  { name: 'json', summary: 'events or operations as JSON: an array, or one per line (Elle, elle-cli)' },
  { name: 'csv', summary: 'events or operations in rows; the first row names the columns' },
  { name: 'jepsen-log', summary: "what Jepsen logs, as in Porcupine's etcd logs" },
  {
    name: 'plume',
    summary: 'transactions by session, as in Plume, PolySI and AWDIT: r(KEY,VALUE,SESSION,TRANSACTION)',
  },
  {
    name: 'dbcop',
    summary: 'transactions by session, as in DBCop: JSON, text such as [x:=1 y==2], or history.bincode',
  },
  { name: 'awdit', summary: 'transactions by session, as in the tests of AWDIT: r KEY VALUE' },
] as const satisfies readonly Format[];

export type FormatName = (typeof formats)[number]['name'];

/** Maximum number of lines before the first event in a log. */
const LOG_LINES = 200;

/**
 * Detects a file's format by its content; returns undefined if it is none that can be read.
 * @param beginning the beginning of the file: at least its first lines
 */
export function detectFormat(beginning: string): FormatName | undefined {
  const text = beginning.replace(/^\uFEFF/, '');
  if (
    text.split('\n', LOG_LINES).some((line) => !line.trimStart().startsWith('{') && isJepsenLogLine(line))
  ) {
    return 'jepsen-log';
  }
  const start = text.trimStart();
  if (isPlume(start)) return 'plume';
  if (isAwdit(start)) return 'awdit';
  if (isDbcop(start)) return 'dbcop';
  if (/^(?:\[\s*)?\{\s*"(?:[^"\\\n]|\\.)*"\s*:\s*(?:["{[\d-]|true\b|false\b|null\b|$)/.test(start))
    return isOurs(start) ? 'jsonl' : 'json';
  if (/^(?:[(;#]|\{\s*(?:[:};#"]|$)|\[\s*(?:[{#;\]]|$))/.test(start)) return 'edn';
  const [header = ''] = start.split(/\r?\n/, 1);
  return /^["\w .:/-]+(?:[,;\t]["\w .:/-]*)+$/.test(header) ? 'csv' : undefined;
}

/**
 * Returns whether the first line is an event with all fields of splitbrain's own histories, and without values in EDN,
 * which need the whole file.
 */
function isOurs(text: string): boolean {
  const [line = ''] = text.split('\n', 1);
  try {
    const event = JSON.parse(line) as Readonly<Record<string, unknown>>;
    const { process, type, f, time, edn } = event;
    const isProcess = typeof process === 'number' || process === 'nemesis';
    return (
      isProcess &&
      typeof type === 'string' &&
      typeof f === 'string' &&
      typeof time === 'number' &&
      edn === undefined
    );
  } catch {
    return false;
  }
}
