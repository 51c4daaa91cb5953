import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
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
    // Other entries run in threads, or in programs that are not ours.
    const bundle = cachedScript(fileURLToPath(url), entry === 'cli').runInThisContext() as Bundle;
    bundle(module, createRequire(url), url.href, (name) => import(name));
    entries = module.exports;
  }
  return entries[entry]?.();
}
