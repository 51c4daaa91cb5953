import { createReadStream, existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { logFileOf } from '../cluster/log-file.js';
import { isControllerNote } from './align-log.js';
import type { LogScanner } from './controller/log-scanner.js';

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
