import { basename } from 'node:path';
import { showText } from '../../../src/base/escape.js';
import type { StoreListing } from '../../../src/search/store/store-index.js';
import { icon, momentMarkup } from '../../html/base/components.js';
import { encodePath } from '../../html/base/document.js';
import { html, type Markup } from '../../html/base/markup.js';
import { experimentTable, experimentTableAnswer } from '../../html/experiment/page.js';

/** Pages to which every page of a store links. */
const regions = [
  { name: 'Runs', address: '/' },
  { name: 'Campaigns', address: '/campaigns' },
  { name: 'Experiments', address: '/experiments' },
] as const;

export interface StorePage {
  readonly title: string;
  /** The page in the navigation to which this one belongs. */
  readonly place: (typeof regions)[number]['name'];
  readonly content: Markup;
  /** Path of the store's folder, shortened for people. */
  readonly store: string;
}

/** Renders a page of a served store. Its script and style are files of the same server. */
export function storeDocument({ title, place, content, store }: StorePage): string {
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content="light dark" />
        <title>${title} · splitbrain</title>
        <link rel="icon" href="/assets/icon.svg" type="image/svg+xml" />
        <link rel="stylesheet" href="/assets/store.css" />
        <script defer src="/assets/store.js"></script>
      </head>
      <body>
        <nav aria-label="Store">
          <div>
            <a class="brand" href="/"><b>split</b>brain</a
            ><span class="links"
              >${regions.map(({ name, address }) => html`<a href="${address}" ${name === place && html`aria-current="page"`}>${name}</a>`)}</span
            >
          </div>
        </nav>
        <main id="top">${content}</main>
        <footer>Served by splitbrain from ${store}, to this machine only.</footer>
      </body>
    </html> `.text;
}

/** Returns the address of a file or folder of the store. */
export function fileAddress(path: string): string {
  return `/files/${encodePath(path)}`;
}

/** Returns the address of the page that follows a campaign. */
export function liveAddress(path: string): string {
  return `/live/${encodePath(path)}`;
}

/** Renders a page with nothing but a message, such as that a page does not exist. */
export function messagePage(title: string, text: string, store: string): string {
  return storeDocument({
    title,
    place: 'Runs',
    store,
    content: html`<header class="verdict">
      <h1>${title}</h1>
      <p class="lead">${showText(text, 1000)}</p>
      <p class="onward"><a class="button" href="/">All runs</a></p>
    </header>`,
  });
}

/** Renders the list of files in a folder of the store. */
export function filesPage(path: string, names: readonly string[], store: string): string {
  const parts = path === '' ? [] : path.split('/');
  const title = parts.at(-1) ?? 'All files';
  return storeDocument({
    title: showText(title, 80),
    place: 'Runs',
    store,
    content: html`<header class="verdict">
        <p class="subject" role="navigation" aria-label="Folders">
          <a href="/files/">store</a
          >${parts.map((part, index) => html` / <a href="${fileAddress(parts.slice(0, index + 1).join('/'))}/">${showText(part, 80)}</a>`)}
        </p>
        <h1>${showText(title, 80)}</h1>
      </header>
      <section aria-label="Files">
        <ul class="judgements files">
          ${names.map((name) => {
            const folder = name.endsWith('/');
            const address = encodePath(folder ? name.slice(0, -1) : name);
            return html`<li>
              <a href="./${address}${folder && '/'}"><code>${showText(name, 120)}</code></a>
            </li>`;
          })}
        </ul>
        ${names.length === 0 && html`<p class="empty">This folder is empty.</p>`}
      </section>`,
  });
}

/** Renders the page with the newest outcomes of experiments, and links to earlier ones. */
export function experimentsPage({ experiments }: StoreListing, store: string): string {
  const [newest, ...earlier] = experiments;
  return storeDocument({
    title: 'Experiments',
    place: 'Experiments',
    store,
    content: newest
      ? html`${experimentTable(newest.table, '/files/')}
        ${
          earlier.length > 0 &&
          html`<section id="earlier">
            <h2>Earlier</h2>
            <ul class="judgements">
              ${earlier.map(({ path, table }) => {
                const tone = table.outcomes.every(({ asSaid }) => asSaid) ? 'kept' : 'broken';
                return html`<li class="campaign ${tone}">
                  ${icon(tone)}
                  <div class="name">
                    <strong
                      ><a href="${fileAddress(path)}/index.html">${experimentTableAnswer(table)}</a></strong
                    ><span>${showText(basename(path), 80)}</span>
                  </div>
                  <div class="status">
                    <span class="chip">${tone === 'kept' ? 'as expected' : 'not as expected'}</span>
                  </div>
                  <div class="evidence">${showText(table.cluster, 20)}</div>
                  <div class="moment">${momentMarkup(table.startedAt)}</div>
                </li>`;
              })}
            </ul>
          </section>`
        }`
      : html`<header class="verdict">
          <h1>Experiments</h1>
          <p class="lead">No experiments have run here yet. Run them all with: splitbrain experiment --all</p>
        </header>`,
  });
}
