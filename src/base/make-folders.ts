import { existsSync, mkdirSync } from 'node:fs';

/**
 * Creates a folder, and those above it.
 * @throws Error with the code ENOENT if the working directory has been removed: there Node's own function would never return
 */
export function makeFolders(path: string): void {
  if (!isHere()) {
    const error = new Error('The working directory has been removed: run the command in another one.');
    throw Object.assign(error, { code: 'ENOENT' });
  }
  mkdirSync(path, { recursive: true });
}

/** Returns whether the working directory still exists. Node either remembers its path, or fails to find it. */
function isHere(): boolean {
  try {
    return existsSync(process.cwd());
  } catch {
    return false;
  }
}
