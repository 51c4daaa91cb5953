import { type Dirent, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The content of a store's folder, which is told by the names of its files. */
export type FolderKind = 'run' | 'campaign' | 'experiments';

/** A folder of the store. */
export interface StoreFolder {
  readonly kind: FolderKind;
  /** Path relative to the store, with slashes on every system; it never leads out of the store. */
  readonly path: string;
  /** Names of the regular files in it, without symbolic links and devices. */
  readonly files: ReadonlySet<string>;
  /** Path of the campaign that has kept this run. */
  readonly campaign?: string;
}

/**
 * Maximum depth of folders. A campaign keeps runs at depth four, in `campaigns/<name>/failures/<seed>`; the rest is for
 * people who sort their store into folders.
 */
const DEEPEST = 7;

/**
 * Finds all runs, campaigns and experiments in a store, in no particular order. It does not follow symbolic links:
 * `latest` would list a run twice, and others lead out of the store.
 */
export function storeFolders(store: string): StoreFolder[] {
  const found: StoreFolder[] = [];
  const visit = (path: string, depth: number, campaign?: string): void => {
    const entries = read(join(store, path));
    const folder = folderOf(path, entries);
    const kind = folder?.kind;
    if (folder) found.push({ ...folder, ...(campaign !== undefined && kind === 'run' && { campaign }) });
    if (kind === 'run' || depth === DEEPEST) return;
    for (const entry of entries) {
      if (!entry.isDirectory() || entry.name.startsWith('.')) continue;
      visit(
        path === '' ? entry.name : `${path}/${entry.name}`,
        depth + 1,
        kind === 'campaign' ? path : campaign,
      );
    }
  };
  if (existsSync(store)) visit('', 0);
  return found;
}

/** Returns the folder at a path; undefined where it holds no run, campaign or experiments. */
export function folderAt(store: string, path: string): StoreFolder | undefined {
  return folderOf(path, read(join(store, path)));
}

function folderOf(path: string, entries: readonly Dirent[]): StoreFolder | undefined {
  const files = new Set(entries.flatMap((entry) => (entry.isFile() ? [entry.name] : [])));
  const kind = kindOf(files);
  return kind && { kind, path, files };
}

function kindOf(files: ReadonlySet<string>): FolderKind | undefined {
  if (files.has('plan.json')) return 'run';
  if (files.has('campaign.json') || files.has('blob.json')) return 'campaign';
  return files.has('experiments.json') ? 'experiments' : undefined;
}

/** Reads a folder. One that was removed in the meantime, or cannot be read, counts as empty. */
function read(path: string): Dirent[] {
  try {
    return readdirSync(path, { withFileTypes: true });
  } catch {
    return [];
  }
}
