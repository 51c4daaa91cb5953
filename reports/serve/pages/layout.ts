// The pages of `splitbrain report --serve`. Each is rendered on the server and works without scripts; serve/app only makes
// them more convenient. This file has the shared layout and the simple pages; runs.ts, campaigns.ts and compare.ts have
// the others.

import { basename } from 'node:path';
import { showText } from '../../../src/base/escape.js';
import type { StoreListing } from '../../../src/search/store/store-index.js';
import {
  code,
  encodePath,
  link,
  list,
  paragraph,
  resultList,
  type ResultRow,
  section,
  timestamp,
} from '../../html/base/components.js';
import { htmlDocument } from '../../html/base/document.js';
import { type Content, html, Markup, tag } from '../../html/base/markup.js';
import { expectationStatus, experimentsMarkup, experimentsSummary } from '../../html/experiment/page.js';
import { present } from '../../model/phrases.js';

const tabs = { Runs: '/', Campaigns: '/campaigns', Experiments: '/experiments' };

/** A page of a served store. */
export interface StorePage {
  readonly title: string;
  /** The tab to which the page belongs. */
  readonly tab: keyof typeof tabs;
  readonly content: Content;
}

/** Returns the URL of a file or directory in the store. */
export const fileUrl = (path: string): string => `/files/${encodePath(path)}`;

/**
 * Renders a page as a document that loads its script and style from the server.
 * @param storeName display path of the store
 */
export function storeDocument({ title, tab, content }: StorePage, storeName: string): string {
  const links = Object.entries(tabs).map(([name, href]) =>
    tag('a', { href, 'aria-current': name === tab && 'page' }, name),
  );
  const head = html`<link rel="icon" href="/assets/icon.svg" type="image/svg+xml" />
    <link rel="stylesheet" href="/assets/store.css" />
    <script defer src="/assets/store.js"></script>`;
  const body = html`<nav aria-label="Store">
      <div>
        <a class="brand" href="/"><b>split</b>brain</a> <span class="links">${links}</span>
      </div>
    </nav>
    <main id="top">${content}</main>
    <footer>Served by splitbrain from ${storeName}, to this machine only.</footer>`;
  return htmlDocument(title, head, body);
}

/** Renders the header of a page without a verdict. */
export const pageHeader = (title: string, ...content: Content[]): Markup =>
  tag('header', { class: 'verdict' }, tag('h1', {}, title), content);

/** Renders a link that looks like a button. */
export const buttonLink = (href: string, text: string): Markup => link(href, text, 'button');

/** Returns a page with nothing but a message, such as an error. */
export function messagePage(title: string, text: string): StorePage {
  const content = pageHeader(
    title,
    paragraph(showText(text, 1000), 'lead'),
    paragraph(buttonLink('/', 'All runs'), 'actions'),
  );
  return { title, tab: 'Runs', content };
}

/** Returns the listing of a directory in the store. The names of subdirectories end with a slash. */
export function filesPage(path: string, names: readonly string[]): StorePage {
  const segments = present(path.split('/'));
  const title = showText(segments.at(-1) ?? 'All files', 80);
  const parents = segments.map((segment, index) => [
    ' / ',
    link(`${fileUrl(segments.slice(0, index + 1).join('/'))}/`, showText(segment, 80)),
  ]);
  const entries = names.map((name) => link(`./${encodePath(name)}`, code(showText(name, 120))));
  const content = html`<header class="verdict">
      <p class="context" role="navigation" aria-label="Directories">${link('/files/', 'store')}${parents}</p>
      <h1>${title}</h1>
    </header>
    <section aria-label="Files">
      ${list('ul', 'results files', entries) || paragraph('This directory is empty.', 'empty')}
    </section>`;
  return { title, tab: 'Runs', content };
}

/** Returns the page with the latest batch of experiments and links to earlier ones. */
export function experimentsPage({ experiments: [latest, ...earlier] }: StoreListing): StorePage {
  const rows = earlier.map(({ path, table: batch }): ResultRow => ({
    ...expectationStatus(batch.outcomes.every(({ asExpected }) => asExpected)),
    className: 'campaign',
    title: link(`${fileUrl(path)}/index.html`, experimentsSummary(batch)),
    description: [showText(basename(path), 80)],
    evidence: [showText(batch.cluster, 20)],
    timestamp: timestamp(batch.startedAt),
  }));
  const content = latest
    ? [
        experimentsMarkup(latest.table, '/files/'),
        rows.length > 0 && section('earlier', 'Earlier', resultList(rows)),
      ]
    : pageHeader(
        'Experiments',
        paragraph('No experiments yet. To run all of them: splitbrain experiment --all', 'lead'),
      );
  return { title: 'Experiments', tab: 'Experiments', content };
}
