import { basename } from 'node:path';
import { showText } from '../../src/base/escape.js';
import type { StoreListing } from '../../src/run/store/store-index.js';
import { experimentTable, experimentTableAnswer } from '../experiment/page/table.js';
import { icon } from '../html/icon.js';
import { html } from '../html/markup.js';
import { momentMarkup } from '../html/moment.js';
import { fileAddress } from './address.js';
import { storeDocument } from './document.js';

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
