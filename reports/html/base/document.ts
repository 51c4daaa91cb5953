import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { html, Markup } from './markup.js';

/** Script and style of the page, built from `reports/html/app` and `reports/html`. */
export interface PageAssets {
  readonly script: string;
  readonly style: string;
}

let loaded: PageAssets | undefined;

/**
 * Reads the files built from `reports/html/app` and `reports/html`.
 * @throws Error when the page has not been built
 */
export function pageAssets(): PageAssets {
  loaded ??= { script: readBuilt('app.js'), style: readBuilt('app.css') };
  return loaded;
}

/**
 * Reads a built file. It is in the compiled tree, which contains this module when it is compiled, and otherwise lies
 * beside the sources.
 */
export function readBuilt(name: string): string {
  const places = [`../../${name}`, `../../../dist/reports/${name}`].map(
    (path) => new URL(path, import.meta.url),
  );
  const place = places.find((url) => existsSync(url));
  if (!place) {
    throw new Error(
      `The report's page is not built: expected dist/reports/${name}. Build it with: npm run build`,
    );
  }
  return readFileSync(place, 'utf8');
}

/** Returns the hash by which a content security policy allows a script or style within the page. */
export function policyHash(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
}

/** Encodes a path of the store for an address, whatever its names contain. */
export function encodePath(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}

/** Script and style that the pages of a store load from their server. */
export interface StoreAssets {
  readonly script: string;
  readonly style: string;
  readonly icon: string;
}

let loadedStore: StoreAssets | undefined;

const icon =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><path d="M3 8a5 5 0 0 1 4.5-5v10A5 5 0 0 1 3 8z" fill="#5b5fd6"/><path d="M13 8a5 5 0 0 1-4.500 5V3A5 5 0 0 1 13 8z" fill="#d0364a"/></svg>';

/**
 * Reads the files built from `reports/serve/app`.
 * @throws Error when they have not been built
 */
export function storeAssets(): StoreAssets {
  loadedStore ??= { script: readBuilt('store.js'), style: readBuilt('store.css'), icon };
  return loadedStore;
}

/** The content of a page, with its script and style. */
export interface StandalonePage {
  readonly title: string;
  /** Content above the footer. */
  readonly content: Markup;
  /** Data for the script; it must not contain `<`. */
  readonly data?: string;
  readonly assets: PageAssets;
}

/**
 * Renders a page as one HTML file that loads nothing else. Its content security policy allows only its own script and
 * style, by their hashes.
 */
export function standalonePage({ title, content, data, assets: { script, style } }: StandalonePage): string {
  const policy = [
    `default-src 'none'`,
    `script-src ${policyHash(script)}`,
    `style-src ${policyHash(style)}`,
    `base-uri 'none'`,
    `form-action 'none'`,
  ].join('; ');
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta http-equiv="Content-Security-Policy" content="${policy}" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content="light dark" />
        <meta name="referrer" content="no-referrer" />
        <title>${title} · splitbrain</title>
        ${element('style', style)}
      </head>
      <body>
        ${content}
        <footer>Written by splitbrain. This page is one file and loads nothing.</footer>
        ${data !== undefined && element('script', data, 'type="application/octet-stream" id="run-data"')}
        ${element('script', script)}
      </body>
    </html> `.text;
}

/** Returns a script or style element with exactly this text, because the policy contains its hash. */
function element(name: 'script' | 'style', text: string, attributes = ''): Markup {
  return new Markup(`<${name}${attributes && ` ${attributes}`}>${text}</${name}>`);
}

/**
 * Renders a page about many runs as one HTML file that loads nothing else.
 * @throws Error when the pages' own code has not been built
 */
export function aboutManyRuns(title: string, content: Markup): string {
  return standalonePage({
    title,
    content: html`<main id="top">${content}</main>`,
    assets: storeAssets(),
  });
}
