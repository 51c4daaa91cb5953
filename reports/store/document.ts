import { html, type Markup } from '../html/markup.js';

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
