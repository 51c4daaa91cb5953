import { showText } from '../../src/base/escape.js';
import { formatCount, pluralize } from '../../src/base/format.js';
import type { RunSummary } from '../../src/run/store/run-summary.js';
import { icon } from '../html/icon.js';
import { html, type Markup } from '../html/markup.js';
import { momentMarkup } from '../html/moment.js';
import { toneOf } from '../run/page/verdict-section.js';
import { encodePath, fileAddress } from './address.js';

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
    <div class="status"><span class="chip">${verdict ? String(verdict.valid) : 'not judged'}</span></div>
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
export function optionWords({ nodes, cluster, chosen, bugs }: RunSummary): string {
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
