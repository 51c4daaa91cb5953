import { showText } from '../../../src/base/escape.js';
import { formatCount, pluralize } from '../../../src/base/format.js';
import type { CampaignSummary } from '../../../src/search/store/campaign-summary.js';
import type { StoreListing } from '../../../src/search/store/store-index.js';
import {
  anomaliesOf,
  filterRuns,
  type RunFilter,
  type RunSummary,
  verdictName,
} from '../../../src/search/store/stored-runs.js';
import { figuresList, icon, momentMarkup, toneOf } from '../../html/base/components.js';
import { encodePath } from '../../html/base/document.js';
import { html, type Markup } from '../../html/base/markup.js';
import { verdictLabel } from '../../model/verdict.js';
import { campaignRow } from './campaigns.js';
import { fileAddress, storeDocument } from './layout.js';

/** Maximum number of runs on a page. */
const PER_PAGE = 100;
/** Maximum number of entries in a drop-down list, for seeds or kinds of anomalies. */
const MAX_CHOICES = 200;

/** A request for the list of runs. */
export interface RunsQuery {
  readonly filter: RunFilter;
  /** Number of the page, from 0. */
  readonly page: number;
}

/** Renders the runs of a store, newest first, with fields to filter them. Running campaigns are listed above. */
export function runsPage(listing: StoreListing, { filter, page }: RunsQuery, store: string): string {
  const { runs, campaigns, damaged } = listing;
  const found = filterRuns(runs, filter);
  const underWay = campaigns.filter(({ running }) => running);
  return storeDocument({
    title: 'Runs',
    place: 'Runs',
    store,
    content: html`${heading(runs, campaigns)}
      ${
        underWay.length > 0 &&
        html`<section id="running">
          <h2>Under way</h2>
          <ul class="judgements">
            ${underWay.map(campaignRow)}
          </ul>
        </section>`
      }
      <section id="runs" aria-label="Runs">
        ${filterForm(runs, filter)}
        <div id="results">${results(found, runs.length, { filter, page })}</div>
      </section>
      ${
        damaged.length > 0 &&
        html`<section id="damaged">
          <h2>Could not be read</h2>
          <ul class="reasons">
            ${damaged.slice(0, 50).map(({ path, why }) => html`<li><code>${showText(path, 120)}</code>: ${showText(why, 300)}</li>`)}
          </ul>
        </section>`
      }`,
  });
}

function heading(runs: readonly RunSummary[], campaigns: readonly CampaignSummary[]): Markup {
  const count = (verdict: string): string =>
    formatCount(runs.filter((run) => verdictName(run) === verdict).length);
  const figures = [
    ['Runs', formatCount(runs.length), ''],
    ['Nothing promised was broken', count('true'), ''],
    ['A promise was broken', count('false'), ''],
    ['Unknown', count('unknown'), ''],
    ['Campaigns', formatCount(campaigns.length), ''],
  ] as const;
  return html`<header class="verdict">
    <h1>Runs</h1>
    ${figuresList(figures)}
  </header>`;
}

function filterForm(runs: readonly RunSummary[], filter: RunFilter): Markup {
  const values = (of: (run: RunSummary) => readonly string[]): string[] =>
    [...new Set(runs.flatMap(of))].sort().slice(0, MAX_CHOICES);
  return html`<form id="filter" class="filter" role="search" method="get" action="/">
    <label class="words"
      >Search
      <input
        type="search"
        name="words"
        value="${filter.words}"
        placeholder="seed, option, fault, anomaly, folder …"
        autocomplete="off"
        spellcheck="false"
    /></label>
    ${choice(
      'target',
      'Target',
      filter.target,
      values(({ target }) => [target]),
    )}
    ${choice(
      'workload',
      'Workload',
      filter.workload,
      values(({ workload }) => [workload]),
    )}
    ${choice('verdict', 'Verdict', filter.verdict, ['true', 'false', 'unknown', 'none'], { none: 'not judged' })}
    ${choice('anomaly', 'Anomaly', filter.anomaly, values(anomaliesOf))}
    ${choice(
      'cluster',
      'Cluster',
      filter.cluster,
      values(({ cluster }) => [cluster]),
    )}
    ${choice('origin', 'Made by', filter.origin, ['standalone', 'campaign'], { standalone: 'test, replay, experiment', campaign: 'a campaign' })}
    <label
      >Seed
      <input type="text" name="seed" value="${filter.seed}" size="10" autocomplete="off" spellcheck="false"
    /></label>
    <label>From <input type="date" name="from" value="${filter.from}" /></label>
    <label>To <input type="date" name="to" value="${filter.to}" /></label>
    <span class="buttons"><button type="submit">Show</button><a class="button" href="/">Clear</a></span>
  </form>`;
}

function choice(
  name: keyof RunFilter,
  label: string,
  chosen: string,
  values: readonly string[],
  words: Readonly<Record<string, string>> = {},
): Markup {
  const all = chosen === '' || values.includes(chosen) ? values : [chosen, ...values];
  return html`<label
    >${label}
    <select name="${name}">
      <option value="">any</option>
      ${all.map(
        (value) =>
          html`<option value="${value}" ${value === chosen && html`selected`}>
            ${Object.hasOwn(words, value) ? words[value] : showText(value, 40)}
          </option>`,
      )}
    </select></label
  >`;
}

function results(found: readonly RunSummary[], all: number, { filter, page }: RunsQuery): Markup {
  const pages = Math.max(1, Math.ceil(found.length / PER_PAGE));
  const at = Math.min(page, pages - 1);
  const shown = found.slice(at * PER_PAGE, (at + 1) * PER_PAGE);
  const count =
    found.length === all ? pluralize(all, 'run') : `${formatCount(found.length)} of ${pluralize(all, 'run')}`;
  return html`<p class="found" role="status">
      ${count}${pages > 1 && `, page ${formatCount(at + 1)} of ${formatCount(pages)}`}
    </p>
    ${
      shown.length === 0
        ? html`<p class="empty">
            ${all === 0 ? 'There is no run here yet: splitbrain test makes one.' : 'None fits what is asked for.'}
          </p>`
        : html`<form id="chosen" method="get" action="/compare">
            <ul class="judgements runs">
              ${shown.map(runRow)}
            </ul>
            <p class="compare" role="group" aria-label="Compare">
              <button type="submit">Compare the two that are ticked</button>
            </p>
          </form>`
    }
    ${pages > 1 && pager(filter, at, pages)}`;
}

function pager(filter: RunFilter, at: number, pages: number): Markup {
  const address = (page: number): string => {
    const fields = new URLSearchParams(Object.entries(filter).filter(([, value]) => value !== ''));
    fields.set('page', String(page + 1));
    return `/?${fields.toString()}`;
  };
  return html`<p class="pager">
    ${at > 0 && html`<a class="button" href="${address(at - 1)}">Newer</a>`}
    ${at < pages - 1 && html`<a class="button" href="${address(at + 1)}">Older</a>`}
  </p>`;
}

const MAX_OPTIONS = 8;
const MAX_KINDS = 6;

/** Renders a run as a row of a list, with a checkbox to choose it for a comparison. */
export function runRow(run: RunSummary): Markup {
  const { path, target, workload, seed, verdict, hasReport, campaign } = run;
  const usesSecondSystem = verdict?.valid === true && verdict.allowed.length > 0;
  const tone = usesSecondSystem ? 'observed' : verdict ? toneOf(verdict.valid) : 'unknown';
  const title = `${showText(target, 40)} · ${showText(workload, 40)}`;
  const address = hasReport ? `${fileAddress(path)}/index.html` : `${fileAddress(path)}/`;
  return html`<li class="run ${tone}">
    ${icon(tone)}
    <div class="name">
      <strong><a href="${address}">${title}</a></strong>
      <span><code>${showText(seed, 40)}</code> · ${optionWords(run)}</span>
      ${campaign !== undefined && html`<span>kept by the campaign ${showText(campaign.split('/').at(-1) ?? '', 60)}</span>`}
    </div>
    <div class="status">
      <span class="chip">${verdict ? verdictLabel(verdict.valid) : 'not judged'}</span>
    </div>
    <div class="evidence">${outcome(run)}</div>
    <div class="moment">
      ${momentMarkup(run.startedAt)}
      <label
        ><input
          type="checkbox"
          name="run"
          value="${encodePath(path)}"
          aria-label="Compare ${title}, seed ${showText(seed, 40)}"
        />
        compare</label
      >
    </div>
  </li>`;
}

/** Describes the cluster and all settings that differ from the defaults: `5 nodes, simulation · w=1 · r=1`. */
export function optionWords({ nodes, cluster, nonDefaultOptions: chosen, bugs }: RunSummary): string {
  const place = `${pluralize(nodes, 'node')}${cluster === 'unknown' ? '' : `, ${showText(cluster, 20)}`}`;
  const more = chosen.length - MAX_OPTIONS;
  return [
    place,
    ...chosen.slice(0, MAX_OPTIONS).map((option) => showText(option, 40)),
    ...(more > 0 ? [`and ${pluralize(more, 'option')} more`] : []),
    ...bugs.map((bug) => `bug ${showText(bug, 40)}`),
  ].join(' · ');
}

function outcome({ verdict }: RunSummary): Markup {
  if (!verdict) return html`<span>Nobody has judged it.</span>`;
  const { operations, broken, allowed, faults } = verdict;
  const all = operations.ok + operations.fail + operations.info;
  const kinds = broken.slice(0, MAX_KINDS).map((kind) => html`<b>${showText(kind, 40)}</b> `);
  return html`${broken.length > 0 && html`<span class="kinds">${kinds}${andMore(broken.length - MAX_KINDS)}</span>`}
    ${allowed.length > 0 && html`<span>not promised, and seen: ${listed(allowed)}</span>`}
    <span
      >${pluralize(all, 'operation')}${operations.fail > 0 && `, ${formatCount(operations.fail)} failed`}${operations.info > 0 && `, ${formatCount(operations.info)} unknown`}</span
    >
    ${faults.length > 0 && html`<span>under ${listed(faults)}</span>`}`;
}

/** Lists the first few names, and the number of the others. */
function listed(names: readonly string[]): string {
  const shown = names.slice(0, MAX_KINDS).map((name) => showText(name, 40));
  return `${shown.join(', ')}${andMore(names.length - MAX_KINDS)}`;
}

const andMore = (count: number): string => (count > 0 ? ` and ${formatCount(count)} more` : '');
