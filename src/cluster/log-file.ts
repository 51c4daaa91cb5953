import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileNameFor } from '../base/file-name.js';

/** Returns the path of a node's log in the folder of a run. */
export const logFileOf = (dir: string, node: string): string => join(dir, 'logs', `${fileNameFor(node)}.log`);

/** Returns the path of a local node's data directory in the folder of a run. */
export const dataDirOf = (dir: string, node: string): string => join(dir, 'nodes', fileNameFor(node));

/** Removes the logs and data directories of a stopped cluster, so that the next one in this folder starts clean. */
export function discardNodeFiles(dir: string): void {
  for (const name of ['logs', 'nodes']) rmSync(join(dir, name), { recursive: true, force: true });
}
