import { showText } from '../../../src/base/escape.js';
import { formatCount, pluralize } from '../../../src/base/format.js';
import type { ExperimentOutcome, ExperimentTable } from '../../../src/search/store/experiment-outcomes.js';
import { figuresList, icon, momentMarkup } from '../base/components.js';
import { aboutManyRuns, encodePath } from '../base/document.js';
import { html, type Markup } from '../base/markup.js';

/**
 * Renders the outcomes of experiments as one HTML file that loads nothing else. Its links lead to the reports of the directed
 * schedules.
 * @param toStore the path from the page's folder to the store's
 * @throws Error when the pages' own code has not been built
 */
export function renderExperimentTable(table: ExperimentTable, toStore: string): string {
  return aboutManyRuns(experimentTableAnswer(table), html`${experimentTable(table, `${toStore}/`)}`);
}

/** Says in a sentence whether all experiments gave the expected result. */
export function experimentTableAnswer({ outcomes, asked }: ExperimentTable): string {
  const wrong = outcomes.filter(({ asSaid }) => !asSaid).length;
  const experiments = pluralize(outcomes.length, 'experiment');
  if (wrong > 0) return `${formatCount(wrong)} of ${experiments} did not give the expected result.`;
  if (outcomes.length < asked)
    return `${formatCount(outcomes.length)} of ${pluralize(asked, 'experiment')} so far, all with the expected result.`;
  return `All ${experiments} gave the expected result.`;
}

/**
 * Lists experiments with what each design must show, what it must never break, and the results.
 * @param base prefix of links to paths of the store
 */
export function experimentTable(table: ExperimentTable, base: string): Markup {
  const { outcomes, startedAt, seed, cluster, commit, asked } = table;
  const isFine = outcomes.every(({ asSaid }) => asSaid);
  const tone = !isFine ? 'broken' : outcomes.length < asked ? 'unknown' : 'kept';
  const plans = outcomes.reduce((sum, { random }) => sum + (random?.seeds ?? 0), 0);
  const figures: readonly (readonly [string, string | Markup, string | Markup])[] = [
    ['Experiments', formatCount(outcomes.length), outcomes.length < asked ? `of ${formatCount(asked)}` : ''],
    ['As expected', formatCount(outcomes.filter(({ asSaid }) => asSaid).length), ''],
    ['Random plans', formatCount(plans), `seeds ${showText(seed, 30)}-…`],
    ['Cluster', showText(cluster, 20), momentMarkup(startedAt)],
    ...(commit === undefined
      ? []
      : [
          [
            'Commit',
            html`<code>${showText(commit.slice(0, 8), 12)}</code>`,
            commit.endsWith('-dirty') ? 'with changes' : '',
          ] as const,
        ]),
  ];
  return html`<header class="verdict ${tone}">
      <p class="subject">Experiments</p>
      <h1>${icon(tone)}<span>${experimentTableAnswer(table)}</span></h1>
      ${figuresList(figures)}
    </header>
    <section id="rows" aria-label="Experiments">
      <ul class="judgements truth">
        ${[...outcomes].sort((a, b) => Number(a.asSaid) - Number(b.asSaid)).map((outcome) => row(outcome, base))}
      </ul>
    </section>`;
}

function row(outcome: ExperimentOutcome, base: string): Markup {
  const { id, design, explanation, asSaid, witness } = outcome;
  const tone = asSaid ? 'kept' : 'broken';
  return html`<li class="${tone}">
    ${icon(tone)}
    <div class="name">
      <strong><span class="row-id">${showText(id, 20)}</span> ${showText(design, 200)}</strong
      ><span>${showText(explanation, 600)}</span>
      ${witness?.explanation.map((sentence) => html`<span>${showText(sentence, 800)}</span>`)}
      ${witness && html`<span><a class="onto" href="${base}${encodePath(witness.report)}">Report of the directed schedule</a></span>`}
    </div>
    <div class="status"><span class="chip">${asSaid ? 'as expected' : 'not as expected'}</span></div>
    <div class="evidence">${mustBeSeen(outcome)} ${mustNeverBe(outcome)}</div>
  </li>`;
}

function mustBeSeen({ shows, witness, random }: ExperimentOutcome): Markup {
  if (shows === undefined) return html`<span>Sound: there is no anomaly to show.</span>`;
  const directed = witness && `${witness.shown ? 'shown' : 'not shown'} by the directed schedule`;
  const drawn =
    random &&
    (random.first === undefined
      ? `by none of ${pluralize(random.seeds, 'random plan')}`
      : `by ${formatCount(random.shown)} of ${pluralize(random.seeds, 'random plan')}, first by number ${formatCount(random.first)}`);
  return html`<span class="claim">Must show: ${showText(shows, 200)}</span
    ><span>${[directed, drawn].filter((part) => part !== undefined).join('; ')}</span>`;
}

function mustNeverBe({ never, witness, random }: ExperimentOutcome): Markup | false {
  if (never.length === 0) return false;
  const broken = [...new Set([...(witness?.broken ?? []), ...(random?.broken?.what ?? [])])];
  const plans = random ? ` by any of ${pluralize(random.seeds, 'random plan')}` : '';
  const unproven = [...new Set([...(witness?.unproven ?? []), ...(random?.unproven ?? [])])];
  return html`<span class="claim"
      >Must never break: ${never.map((name) => showText(name, 80)).join(', ')}</span
    ><span
      >${broken.length === 0 ? `not broken${plans}` : html`<b class="wrong">broken: ${broken.map((name) => showText(name, 80)).join(', ')}</b>${random?.broken && ` (seed ${showText(random.broken.seed, 60)})`}`}</span
    >${unproven.length > 0 && html`<span><b class="wrong">without evidence, because nothing could break it: ${unproven.map((name) => showText(name, 80)).join(', ')}</b></span>`}`;
}
