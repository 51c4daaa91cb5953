import { showText } from '../../../src/base/escape.js';
import { formatCount, pluralize } from '../../../src/base/format.js';
import { html, type Markup } from '../../html/markup.js';
import { diagramMarkup } from '../../picture/anomaly-picture.js';
import { knownWords, notSeenWords } from '../known-failure-words.js';
import type { CampaignRecord, KeptFailure } from '../record.js';
import {
  failuresByFrequency,
  failureTitle,
  keptOf,
  searchWords,
  shrinkingWords,
  sizeWords,
} from '../words.js';

/** Renders each failure with its proof, its smallest plan, and the command that reproduces it. */
export function failuresSection(record: CampaignRecord): Markup {
  const { tally, kept } = record;
  const failures = failuresByFrequency(tally);
  return html`<section id="failures">
    <h2>Failures</h2>
    ${
      failures.length === 0
        ? html`<p class="empty">None.</p>`
        : failures.map((failure, index) =>
            failureArticle(keptOf(failure, kept) ?? { failure, command: '' }, index),
          )
    }
    ${notSeenWords(record).map((text) => html`<p>${showText(text, 500)}</p>`)}
  </section>`;
}

function failureArticle(kept: KeptFailure, at: number): Markup {
  const { failure, report, command, shrunk } = kept;
  const search = searchWords(kept);
  const { cell, seeds, first, smallest } = failure;
  const known = knownWords(failure);
  return html`<div class="group ${failure.known ? 'unknown' : 'broken'}" id="failure-${at}">
    <article class="anomaly">
      <h3>${showText(failureTitle(failure), 200)}</h3>
      ${shrunk?.explanation && html`<p class="story">${showText(shrunk.explanation, 2000)}</p>`}
      <p class="lead">
        ${showText(cell, 80)} · ${pluralize(seeds, 'seed')}, first number ${formatCount(first)} · smallest
        ${showText(smallest.seed, 60)}, ${pluralize(smallest.operations, 'operation')}
        ${failure.failure && html` · shape: ${showText(failure.failure.shape, 120)}`}
      </p>
      ${known !== undefined && html`<p><strong>${known}</strong></p>`} ${search && html`<p>${search}</p>`}
      ${
        shrunk &&
        html`<p>
          <a href="${encodeURI(shrunk.report)}">Report of the shrunk run</a>:
          ${sizeWords(shrunk.size)}${shrinkingWords(shrunk)}.
        </p>`
      }
      ${
        shrunk?.steps &&
        html`<details open>
          <summary>The shrunk plan</summary>
          <ol class="plan-steps">
            ${shrunk.steps.map((step) => html`<li><code>${showText(step, 200)}</code></li>`)}
          </ol>
        </details>`
      }
      ${shrunk?.diagram && diagramMarkup(shrunk.diagram, `Picture of failure ${at + 1}`)}
      ${report && html`<p><a href="${encodeURI(report)}">Report of the ${search ? 'run on the cluster' : 'smallest seed'}</a></p>`}
      ${[shrunk?.command, command].map(
        (text, which) =>
          text &&
          html`<div class="reproduce">
            <span class="label">${which === 0 ? 'Replay' : 'Reproduce'}</span
            ><code id="command-${at}-${which}">${showText(text, 2000)}</code
            ><button type="button" class="copy" data-copy="command-${at}-${which}">Copy</button>
          </div>`,
      )}
    </article>
  </div>`;
}
