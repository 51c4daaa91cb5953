import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { cachedScript } from './cached-script.js';

/** The modules that programs begin with, by name. Each function runs a module, unless it has run, and returns its exports. */
type Entries = Readonly<Record<string, () => unknown>>;

/** The function that a bundle is (`scripts/bundle.js`). It gets what a script lacks that a module has. */
type Bundle = (
  module: { exports: Entries },
  require: NodeJS.Require,
  bundleUrl: string,
  importModule: (name: string) => Promise<unknown>,
) => void;

/** All entries share one bundle, so that a project's modules get the same classes as the command. */
let entries: Entries | undefined;

/**
 * Returns the exports of a module of the bundle.
 * @param url the bundle
 * @param entry name of the module in `scripts/bundle.js`
 */
export function loadBundle(url: URL, entry: string): unknown {
  if (!entries) {
    const module = { exports: {} };
    // Other entries than the command run in threads, or in programs that are not ours.
    const bundle = evaluated(fileURLToPath(url), entry === 'cli') as Bundle;
    bundle(module, createRequire(url), url.href, (name) => import(name));
    entries = module.exports;
  }
  return entries[entry]?.();
}

/**
 * Runs a script with the same built-in classes as this module, and returns its value. Runners of tests may load modules into a
 * context of their own, whose sets and maps would be none for a script in Node's main context.
 * @param keeps true to write the cache of its bytecode
 */
function evaluated(file: string, keeps: boolean): unknown {
  if (runInThisContext('Object') === Object) return cachedScript(file, keeps).runInThisContext();
  // oxlint-disable-next-line no-eval -- Nothing else runs code in a context that was made by somebody else.
  return (0, eval)(`${readFileSync(file, 'latin1')}//# sourceURL=${file}`);
}
