import { NOT_LOOKED_FOR } from '../../src/api/checker.js';
import type { GuaranteeResult } from '../../src/api/verdict.js';
import { showText } from '../../src/base/escape.js';
import { formatCount, pluralize } from '../../src/base/format.js';
import type { LoadedRun } from '../../src/run/store/load-run.js';
import { icon } from '../html/icon.js';
import { html, type Markup } from '../html/markup.js';
import { momentMarkup } from '../html/moment.js';
import { toneOf, toneOfVerdict } from '../run/page/verdict-section.js';
import { answer, besideWords } from '../run/words/answer.js';
import { titleOf } from '../run/words/guarantee-words.js';
import { fileAddress } from './address.js';
import { comparedSettings } from './compared-settings.js';
import { type ComparedRow, compareTable, isDiffering, letters } from './compared-table.js';
import { storeDocument } from './document.js';
import { measuresSection } from './measures-section.js';

/** Two runs to compare. */
export type Pair = readonly [LoadedRun, LoadedRun];

/** Renders two runs side by side: settings, faults, guarantees, and speed. */
export function comparePage(pair: Pair, store: string): string {
  return storeDocument({
    title: 'Two runs',
    place: 'Runs',
    store,
    content: html`<header class="verdict">
        <h1>Two runs side by side</h1>
        <div class="pair">${pair.map(runCard)}</div>
      </header>
      ${settingsSection(pair)} ${guaranteesSection(pair)} ${anomaliesSection(pair)} ${faultsSection(pair)}
      ${measuresSection(pair)}`,
  });
}

function runCard({ summary, verdict }: LoadedRun, index: number): Markup {
  const { path, target, workload, seed, hasReport, startedAt } = summary;
  const tone = toneOfVerdict(verdict);
  return html`<article class="card ${tone}">
    <h2><span class="letter">${letters[index]}</span> ${showText(target, 40)} · ${showText(workload, 40)}</h2>
    <p class="answer">${icon(tone)} ${answer(verdict)}. ${besideWords(verdict, 3)}</p>
    <p class="lead">seed <code>${showText(seed, 60)}</code> · ${momentMarkup(startedAt)}</p>
    <p class="onward">
      ${hasReport && html`<a class="button" href="${fileAddress(path)}/index.html">Report</a>`}
      <a class="button" href="${fileAddress(path)}/">Files</a>
    </p>
  </article>`;
}

function settingsSection(pair: Pair): Markup {
  const rows = comparedSettings(pair);
  const differing = rows.filter(isDiffering);
  const equal = rows.filter((row) => !isDiffering(row));
  return html`<section id="options">
    <h2>Options</h2>
    <p class="lead">
      ${differing.length === 0 ? 'All are the same.' : `${pluralize(differing.length, 'differs', 'differ')}, ${formatCount(equal.length)} are the same.`}
    </p>
    ${differing.length > 0 && compareTable('Options that differ', 'Option', differing)}
    ${
      equal.length > 0 &&
      html`<details>
        <summary>${pluralize(equal.length, 'option')} that both have</summary>
        ${compareTable('Options that both have', 'Option', equal)}
      </details>`
    }
  </section>`;
}

function guaranteesSection([a, b]: Pair): Markup {
  const names = [...new Set([...a.verdict.results, ...b.verdict.results].map(({ guarantee }) => guarantee))];
  const rows = names.map((name): ComparedRow => {
    const checked = [a, b].map(({ verdict }) => verdict.results.find(({ guarantee }) => guarantee === name));
    return {
      name: titleOf(name),
      values: [checkedWords(checked[0]), checkedWords(checked[1])],
      tones: [toneOfResult(checked[0]), toneOfResult(checked[1])],
      // The number of chances is never the same, so it is not compared.
      differs: outcomeOf(checked[0]) !== outcomeOf(checked[1]),
    };
  });
  return html`<section id="guarantees">
    <h2>Guarantees</h2>
    ${rows.length === 0 ? html`<p class="empty">None was judged.</p>` : compareTable('Guarantees', 'Guarantee', rows)}
  </section>`;
}

function toneOfResult(result: GuaranteeResult | undefined) {
  if (!result) return undefined;
  return result.holds === false && !result.claim ? 'observed' : toneOf(result.holds);
}

const outcomeOf = (result: GuaranteeResult | undefined): string =>
  result ? `${result.holds} ${result.claim !== undefined}` : '';

function checkedWords(result: GuaranteeResult | undefined): string {
  if (!result || result.evidence.what === NOT_LOOKED_FOR) return NOT_LOOKED_FOR;
  const { holds, claim, anomalyCount, evidence } = result;
  const checked = pluralize(evidence.checked, 'chance');
  if (holds === 'unknown') return `unknown, ${checked}`;
  if (holds) return `${claim ? 'kept' : 'held, not promised'}, ${checked}`;
  return `${claim ? 'broken' : 'violated, not promised'}: ${formatCount(anomalyCount)} of ${checked}`;
}

function anomaliesSection([a, b]: Pair): Markup {
  const count = ({ verdict }: LoadedRun): Map<string, number> => {
    const kinds = new Map<string, number>();
    for (const { anomalies, anomalyCount } of verdict.results) {
      const own = new Set(anomalies.map(({ kind }) => kind));
      // Where a guarantee has anomalies of one kind only, its count is that of the kind.
      for (const kind of own) {
        const found =
          own.size === 1 ? anomalyCount : anomalies.filter((anomaly) => anomaly.kind === kind).length;
        kinds.set(kind, Math.max(kinds.get(kind) ?? 0, found));
      }
    }
    return kinds;
  };
  const [inA, inB] = [count(a), count(b)];
  const rows = [...new Set([...inA.keys(), ...inB.keys()])].sort().map((kind): ComparedRow => {
    const words = (found: number | undefined): string =>
      found === undefined ? 'none' : `${formatCount(found)}×`;
    return { name: showText(kind, 60), values: [words(inA.get(kind)), words(inB.get(kind))] };
  });
  return html`<section id="anomalies">
    <h2>Anomalies</h2>
    ${rows.length === 0 ? html`<p class="empty">Neither has any.</p>` : compareTable('Anomalies', 'Kind', rows)}
  </section>`;
}

const NONE = 'none';

function faultsSection([a, b]: Pair): Markup {
  const kinds = [...new Set([...a.verdict.faults, ...b.verdict.faults].map(({ kind }) => kind))].sort();
  const words = ({ verdict }: LoadedRun, kind: string): string => {
    const fault = verdict.faults.find((fault) => fault.kind === kind);
    if (!fault || fault.injected === 0) return NONE;
    return `${formatCount(fault.injected)}×, during ${pluralize(fault.operations, 'operation')}`;
  };
  return html`<section id="faults">
    <h2>Faults</h2>
    ${
      kinds.length === 0
        ? html`<p class="empty">Neither had any.</p>`
        : compareTable(
            'Faults',
            'Fault',
            kinds.map((kind): ComparedRow => {
              const values = [words(a, kind), words(b, kind)] as const;
              return {
                name: showText(kind, 40),
                values,
                differs: values.filter((value) => value === NONE).length === 1,
              };
            }),
          )
    }
  </section>`;
}
