// The list of all runs in a store, with its filter form.

import { basename } from 'node:path';
import { showText } from '../../../src/base/escape.js';
import { formatCount, pluralize } from '../../../src/base/format.js';
import type { StoreListing } from '../../../src/search/store/store-index.js';
import {
  anomaliesOf,
  filterRuns,
  type RunFilter,
  type RunSummary,
  verdictName,
} from '../../../src/search/store/stored-runs.js';
import {
  code,
  encodePath,
  link,
  list,
  paragraph,
  resultList,
  type ResultRow,
  section,
  stats,
  timestamp,
} from '../../html/base/components.js';
import { type Content, html, Markup, tag } from '../../html/base/markup.js';
import { listSome, outOf, present } from '../../model/phrases.js';
import { toneOf, verdictLabel } from '../../model/verdict.js';
import { campaignRow } from './campaigns.js';
import { buttonLink, fileUrl, pageHeader, type StorePage } from './layout.js';

const PAGE_SIZE = 100;
/** Maximum number of entries in a drop-down list. */
const MAX_CHOICES = 200;
const MAX_OPTIONS = 8;
const MAX_KINDS = 6;
const MAX_UNREADABLE = 50;

/**
 * Returns the runs that match a filter, newest first, below any running campaigns.
 * @param page zero-based page number
 */
export function runsPage(
  { runs, campaigns, damaged }: StoreListing,
  filter: RunFilter,
  page: number,
): StorePage {
  const running = campaigns.filter((campaign) => campaign.running);
  const count = (verdict: string): string =>
    formatCount(runs.filter((run) => verdictName(run) === verdict).length);
  const totals = stats([
    ['Runs', formatCount(runs.length)],
    ['Passed', count('true')],
    ['Failed', count('false')],
    ['Unknown', count('unknown')],
    ['Campaigns', formatCount(campaigns.length)],
  ]);
  const unreadable = damaged
    .slice(0, MAX_UNREADABLE)
    .map(({ path, why }) => [code(showText(path, 120)), `: ${showText(why, 300)}`]);
  const content = [
    pageHeader('Runs', totals),
    running.length > 0 && section('running', 'Running', resultList(running.map(campaignRow))),
    tag(
      'section',
      { id: 'runs', 'aria-label': 'Runs' },
      filterForm(runs, filter),
      tag('div', { id: 'results' }, results(runs, filter, page)),
    ),
    damaged.length > 0 && section('unreadable', 'Unreadable', list('ul', 'reasons', unreadable)),
  ];
  return { title: 'Runs', tab: 'Runs', content };
}

function filterForm(runs: readonly RunSummary[], filter: RunFilter): Markup {
  const select = (name: keyof RunFilter, label: string, choices: ReadonlyMap<string, string>): Markup => {
    const values = new Set(['', ...choices.keys(), filter[name]]);
    const options = [...values].map((value) =>
      tag(
        'option',
        { value, selected: value === filter[name] && '' },
        choices.get(value) ?? (showText(value, 40) || 'any'),
      ),
    );
    return tag('label', {}, label, tag('select', { name }, options));
  };
  const labeled = (choices: Readonly<Record<string, string>>): Map<string, string> =>
    new Map(Object.entries(choices));
  const distinct = (valuesOf: (run: RunSummary) => string | readonly string[]): Map<string, string> => {
    const values = [...new Set(runs.flatMap(valuesOf))].sort().slice(0, MAX_CHOICES);
    return new Map(values.map((value) => [value, showText(value, 40)]));
  };
  const input = (name: keyof RunFilter, type: string, placeholder = ''): Markup =>
    html`<input
      type="${type}"
      name="${name}"
      value="${filter[name]}"
      placeholder="${placeholder}"
      size="10"
      autocomplete="off"
      spellcheck="false"
    />`;
  const selects = [
    select(
      'target',
      'Target',
      distinct((run) => run.target),
    ),
    select(
      'workload',
      'Workload',
      distinct((run) => run.workload),
    ),
    select(
      'verdict',
      'Verdict',
      labeled({ true: 'PASS', false: 'FAIL', unknown: 'UNKNOWN', none: 'not checked' }),
    ),
    select('anomaly', 'Anomaly', distinct(anomaliesOf)),
    select(
      'cluster',
      'Cluster',
      distinct((run) => run.cluster),
    ),
    select(
      'origin',
      'Created by',
      labeled({ standalone: 'test, replay, experiment', campaign: 'a campaign' }),
    ),
  ];
  return html`<form id="filter" class="filter" role="search" method="get" action="/">
    <label class="query"
      >Search ${input('words', 'search', 'seed, option, fault, anomaly, directory …')}</label
    >
    ${selects}
    <label>Seed ${input('seed', 'text')}</label>
    <label>From ${input('from', 'date')}</label>
    <label>To ${input('to', 'date')}</label>
    <span class="buttons"><button type="submit">Show</button>${buttonLink('/', 'Clear')}</span>
  </form>`;
}

function results(runs: readonly RunSummary[], filter: RunFilter, requestedPage: number): Content {
  const matches = filterRuns(runs, filter);
  const pages = Math.max(1, Math.ceil(matches.length / PAGE_SIZE));
  const page = Math.min(requestedPage, pages - 1);
  const rows = matches.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE).map(runRow);
  const count = [
    matches.length < runs.length && `${formatCount(matches.length)} of `,
    pluralize(runs.length, 'run'),
  ];
  const pageLink = (target: number, text: string): Content => {
    const query = new URLSearchParams([
      ...Object.entries(filter).filter(([, value]) => value !== ''),
      ['page', String(target + 1)],
    ]);
    return target >= 0 && target < pages && buttonLink(`/?${query.toString()}`, text);
  };
  return [
    tag('p', { class: 'found', role: 'status' }, count, pages > 1 && `, page ${outOf(page + 1, pages)}`),
    rows.length === 0
      ? paragraph(
          runs.length === 0 ? 'No runs yet. To create one: splitbrain test' : 'No runs match the filter.',
          'empty',
        )
      : html`<form method="get" action="/compare">
          ${resultList(rows, 'runs')}
          <p class="compare" role="group" aria-label="Compare">
            <button type="submit">Compare the two selected runs</button>
          </p>
        </form>`,
    pages > 1 && paragraph([pageLink(page - 1, 'Newer'), pageLink(page + 1, 'Older')], 'pager'),
  ];
}

function runRow(run: RunSummary): ResultRow {
  const {
    path,
    target,
    workload,
    seed,
    verdict,
    hasReport,
    campaign,
    nodes,
    cluster,
    nonDefaultOptions,
    bugs,
  } = run;
  const title = `${showText(target, 40)} · ${showText(workload, 40)}`;
  const settings = present([
    pluralize(nodes, 'node') + (cluster === 'unknown' ? '' : `, ${showText(cluster, 20)}`),
    listSome(nonDefaultOptions.map(shortName), MAX_OPTIONS, ' · '),
    ...bugs.map((bug) => `bug ${shortName(bug)}`),
  ]);
  const label = `Compare ${title}, seed ${shortName(seed)}`;
  const checkbox = html`<input
    type="checkbox"
    name="run"
    value="${encodePath(path)}"
    aria-label="${label}"
  />`;
  return {
    className: 'run',
    tone:
      verdict?.valid === true && verdict.allowed.length > 0
        ? 'observed'
        : toneOf(verdict?.valid ?? 'unknown'),
    title: link(`${fileUrl(path)}/${hasReport ? 'index.html' : ''}`, title),
    description: [
      [code(shortName(seed)), ` · ${settings.join(' · ')}`],
      campaign && `saved by campaign ${showText(basename(campaign), 60)}`,
    ],
    status: verdict ? verdictLabel(verdict.valid) : 'not checked',
    evidence: verdict ? outcomeLines(verdict) : ['This run has not been checked.'],
    timestamp: [timestamp(run.startedAt), tag('label', {}, checkbox, 'compare')],
  };
}

const shortName = (name: string): string => showText(name, 40);

function outcomeLines({
  operations: { ok, fail, info },
  broken,
  allowed,
  faults,
}: NonNullable<RunSummary['verdict']>): Content[] {
  const names = (all: readonly string[]): string => listSome(all.map(shortName), MAX_KINDS);
  const counts = [
    pluralize(ok + fail + info, 'operation'),
    fail > 0 && `${formatCount(fail)} failed`,
    info > 0 && `${formatCount(info)} unknown`,
  ];
  return [
    broken.length > 0 && tag('b', { class: 'kinds' }, names(broken)),
    allowed.length > 0 && `allowed anomalies: ${names(allowed)}`,
    present(counts).join(', '),
    faults.length > 0 && `faults: ${names(faults)}`,
  ];
}
