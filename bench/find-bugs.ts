import { fork } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Find, Search } from './find-bug.js';

/** A completed search. `found` is `null` if it missed the bug. */
interface SearchResult {
  readonly search: Search;
  readonly found: Find | null;
}

const nameOf = (search: Search): string => JSON.stringify(search);

/**
 * Runs searches in order on `workers` processes until the signal is aborted. Each result is appended to the file
 * immediately, and searches that are already in the file are skipped.
 * @param onEnd called for each completed search, starting with those in the file
 * @throws Error if a search fails
 */
export async function findBugs(
  searches: readonly Search[],
  {
    workers,
    file,
    signal,
  }: { readonly workers: number; readonly file: string; readonly signal: AbortSignal },
  onEnd: (search: Search, found: Find | null) => void,
): Promise<void> {
  mkdirSync(dirname(file), { recursive: true });
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  const known = new Map(
    lines.map((line) => JSON.parse(line) as SearchResult).map(({ search, found }) => [nameOf(search), found]),
  );
  const pending = searches.filter((search) => {
    const found = known.get(nameOf(search));
    if (found !== undefined) onEnd(search, found);
    return found === undefined;
  });
  const work = async (): Promise<void> => {
    const child = fork(fileURLToPath(new URL('find-bug-worker.js', import.meta.url)));
    const kill = (): void => void child.kill();
    signal.addEventListener('abort', kill);
    try {
      for (let search = pending.shift(); search; search = pending.shift()) {
        const found = await new Promise<Find | null>((resolve, reject) => {
          const onExit = (code: number | null): void =>
            reject(new Error(`${nameOf(search)}: the process exited with code ${code}.`));
          child.once('exit', onExit);
          child.once('message', (response: { found: Find | null } | { error: string }) => {
            child.off('exit', onExit);
            if ('error' in response) reject(new Error(response.error));
            else resolve(response.found);
          });
          child.send(search);
        });
        appendFileSync(file, `${JSON.stringify({ search, found } satisfies SearchResult)}\n`);
        onEnd(search, found);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      signal.removeEventListener('abort', kill);
      child.kill();
    }
  };
  await Promise.all(Array.from({ length: Math.min(workers, pending.length) }, work));
}
