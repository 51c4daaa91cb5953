// A slow reference for the crash model of faulty-disk.c. The file system undoes changes; this keeps every version of
// every file, and replays the directory changes that survive.

import type { PowerFailure } from '../../../../../src/api/cluster.js';

const SECTOR = 512;

/** A system call. Paths start with a slash, and the root is the empty string. */
export type Call = { readonly path: string } & (
  | { readonly type: 'create' | 'mkdir' | 'unlink' | 'rmdir' | 'fsync' }
  | { readonly type: 'symlink'; readonly target: string }
  | { readonly type: 'link' | 'rename'; readonly from: string }
  | { readonly type: 'write'; readonly offset: number; readonly text: string }
  | { readonly type: 'truncate'; readonly size: number }
);

type ObjectType = 'file' | 'directory' | 'symlink';

/** What a server finds at each path. */
export type Tree = Record<
  string,
  { readonly type: ObjectType; readonly links: number; readonly contents: string }
>;

interface Version {
  readonly time: number;
  readonly contents: string;
  /** What the file can contain if the change that led to this version is torn. */
  readonly torn: readonly string[];
}

interface Inode {
  readonly id: number;
  readonly type: ObjectType;
  /** The durable contents, followed by the contents after each unsynced change. */
  versions: Version[];
}

/** Directory entries, by the ID of their directory and their name: `3/a`. */
type Entries = Map<string, Inode>;

interface DirectoryChange {
  /** The entries that it sets or removes. */
  readonly entries: readonly (readonly [string, Inode | undefined])[];
  /** The inodes that gain or lose a name. */
  readonly inodes: readonly Inode[];
  isDurable: boolean;
}

const latest = (inode: Inode): string => inode.versions.at(-1)?.contents ?? '';
const resized = (contents: string, size: number): string => contents.slice(0, size).padEnd(size, '\0');
const written = (contents: string, offset: number, text: string): string =>
  resized(contents, offset) + text + contents.slice(offset + text.length);
const sectorOf = (contents: string, size: number, start: number): string =>
  resized(contents, size).slice(start, start + SECTOR);

function mustBeOrdered(a: DirectoryChange, b: DirectoryChange): boolean {
  return (
    [...a.inodes, ...b.inodes].some(({ type }) => type === 'directory') ||
    a.inodes.some((inode) => b.inodes.includes(inode)) ||
    a.entries.some(([key]) => b.entries.some(([other]) => key === other))
  );
}

/** Returns whether the size and every sector come from versions with no truncation between them. */
function isReordering({ versions }: Inode, found: string): boolean {
  const periods: string[][] = [];
  for (const [index, { contents }] of versions.entries()) {
    if (contents.length < (versions[index - 1]?.contents.length ?? Infinity)) periods.push([]);
    periods.at(-1)?.push(contents);
  }
  const size = found.length;
  const starts = Array.from({ length: Math.ceil(size / SECTOR) }, (_, index) => index * SECTOR);
  return periods.some(
    (period) =>
      period.some((contents) => contents.length === size) &&
      starts.every((start) =>
        period.some((contents) => sectorOf(contents, size, start) === sectorOf(found, size, start)),
      ),
  );
}

/** A file system that starts empty, and knows every state in which a power failure may leave it. */
export class CrashModel {
  readonly #inodes: Inode[] = [];
  readonly #root = this.#newInode('directory');
  readonly #changes: DirectoryChange[] = [];
  #time = 0;

  /** Applies a call, which must be one that succeeds. */
  apply(call: Call): void {
    const inode = this.#find(call.path);
    switch (call.type) {
      case 'create':
        return this.#move(this.#newInode('file'), undefined, call.path);
      case 'mkdir':
        return this.#move(this.#newInode('directory'), undefined, call.path);
      case 'symlink':
        return this.#move(this.#newInode('symlink', call.target), undefined, call.path);
      case 'link':
        return this.#move(this.#find(call.from) as Inode, undefined, call.path);
      case 'rename':
        return this.#move(this.#find(call.from) as Inode, call.from, call.path);
      case 'unlink':
      case 'rmdir':
        return this.#move(inode as Inode, call.path, undefined);
      case 'write':
        return this.#write(inode as Inode, call.offset, call.text);
      case 'truncate':
        return this.#addVersion(inode as Inode, resized(latest(inode as Inode), call.size), []);
      case 'fsync':
        return this.#fsync(inode as Inode);
    }
  }

  /** Returns the current state. */
  tree(): Tree {
    return this.#treeOf(this.#entries(), latest);
  }

  /** Returns whether two paths name the same inode. */
  isSameInode(a: string, b: string): boolean {
    return this.#find(a) === this.#find(b);
  }

  /** Returns the state in which nothing unsynced has survived. */
  durableTree(): Tree {
    return this.#treeOf(this.#entries(0), ({ versions }) => versions[0]?.contents ?? '');
  }

  /** Returns whether a power failure may leave this state. */
  allows(unsynced: Exclude<PowerFailure['unsynced'], 'lost'>, found: Tree): boolean {
    const pending = this.#changes.filter(({ isDurable }) => !isDurable).length;
    return Array.from({ length: pending + 1 }, (_, kept) => this.#paths(this.#entries(kept))).some(
      (paths) => {
        const contentsAt = (path: string): string => found[path]?.contents ?? '';
        const hasSameNames =
          paths.length === Object.keys(found).length &&
          paths.every(
            ([path, inode]) =>
              found[path]?.type === inode.type &&
              found[path].links === paths.filter(([, other]) => other === inode).length,
          );
        if (!hasSameNames) return false;
        if (unsynced === 'reordered')
          return paths.every(([path, inode]) => isReordering(inode, contentsAt(path)));
        return Array.from({ length: this.#time + 1 }, (_, time) => time).some((time) =>
          paths.every(([path, { versions }]) =>
            [
              versions.findLast((version, index) => index === 0 || version.time < time)?.contents,
              ...(versions.slice(1).find((version) => version.time === time)?.torn ?? []),
            ].includes(contentsAt(path)),
          ),
        );
      },
    );
  }

  #newInode(type: ObjectType, contents = ''): Inode {
    const inode = { id: this.#inodes.length, type, versions: [{ time: 0, contents, torn: [] }] };
    this.#inodes.push(inode);
    return inode;
  }

  /** Replays the durable directory changes and the first `kept` of the others. */
  #entries(kept = Infinity): Entries {
    const entries: Entries = new Map();
    const lost = this.#changes.filter(({ isDurable }) => !isDurable).slice(kept);
    for (const [key, inode] of this.#changes.flatMap((change) =>
      lost.includes(change) ? [] : change.entries,
    )) {
      if (inode) entries.set(key, inode);
      else entries.delete(key);
    }
    return entries;
  }

  #paths(entries: Entries, directory = this.#root, prefix = ''): (readonly [string, Inode])[] {
    return [...entries].flatMap(([key, inode]) => {
      const [parent, name] = key.split('/');
      const path = `${prefix}/${name}`;
      return Number(parent) === directory.id
        ? [[path, inode] as const, ...this.#paths(entries, inode, path)]
        : [];
    });
  }

  #treeOf(entries: Entries, contentsOf: (inode: Inode) => string): Tree {
    const paths = this.#paths(entries);
    return Object.fromEntries(
      paths.map(([path, inode]) => {
        const links = paths.filter(([, other]) => other === inode).length;
        return [path, { type: inode.type, links, contents: contentsOf(inode) }];
      }),
    );
  }

  #find(path: string): Inode | undefined {
    return path === '' ? this.#root : new Map(this.#paths(this.#entries())).get(path);
  }

  #keyOf(path: string): string {
    const slash = path.lastIndexOf('/');
    return `${this.#find(path.slice(0, slash))?.id}${path.slice(slash)}`;
  }

  #move(inode: Inode, from: string | undefined, to: string | undefined): void {
    const replaced = to === undefined ? undefined : this.#find(to);
    this.#changes.push({
      entries: [
        ...(from === undefined ? [] : [[this.#keyOf(from), undefined] as const]),
        ...(to === undefined ? [] : [[this.#keyOf(to), inode] as const]),
      ],
      inodes: replaced ? [inode, replaced] : [inode],
      isDurable: false,
    });
  }

  #addVersion(file: Inode, contents: string, torn: readonly string[]): void {
    file.versions.push({ time: ++this.#time, contents, torn });
  }

  #write(file: Inode, offset: number, text: string): void {
    const torn = Array.from({ length: text.length - 1 }, (_, index) => index + 1)
      .filter((length) => (offset + length) % SECTOR === 0)
      .map((length) => written(latest(file), offset, text.slice(0, length)));
    this.#addVersion(file, written(latest(file), offset, text), torn);
  }

  #fsync(inode: Inode): void {
    inode.versions = inode.versions.slice(-1);
    const pending = this.#changes.filter(({ isDurable }) => !isDurable);
    const covered = pending.filter(
      ({ inodes, entries }) =>
        inodes.includes(inode) || entries.some(([key]) => key.startsWith(`${inode.id}/`)),
    );
    const durable = new Set(covered.length === 0 && inode.type === 'file' ? pending : covered);
    // Iterating over a set also visits what is added meanwhile.
    for (const later of durable) {
      later.isDurable = true;
      for (const earlier of pending.slice(0, pending.indexOf(later)))
        if (mustBeOrdered(earlier, later)) durable.add(earlier);
    }
  }
}
