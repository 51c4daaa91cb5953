import { isUnsupported } from '../../../src/api/checker.js';
import type { GuaranteeResult } from '../../../src/api/verdict.js';
import { showName, showText } from '../../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../../src/base/format.js';
import { showValue } from '../../../src/history/describe.js';
import type { Value } from '../../../src/history/event.js';
import type { LoadedRun } from '../../../src/search/store/stored-runs.js';
import { icon, momentMarkup, toneOf, toneOfVerdict } from '../../html/base/components.js';
import { html, type Markup } from '../../html/base/markup.js';
import { titleOf } from '../../model/guarantees.js';
import { answer, besideWords } from '../../model/verdict.js';
import { quantilesOver } from '../../timeline/quantiles.js';
import { fileAddress, storeDocument } from './layout.js';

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
  if (!result || isUnsupported(result)) return 'not checked';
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

const ABSENT = '–';

/** Lists the settings of two runs in one order, with a dash where one run lacks a setting. */
export function comparedSettings([a, b]: readonly [LoadedRun, LoadedRun]): ComparedRow[] {
  const [ofA, ofB] = [settingsOf(a), settingsOf(b)];
  return [...new Set([...ofA.keys(), ...ofB.keys()])].map((name) => ({
    name,
    values: [ofA.get(name) ?? ABSENT, ofB.get(name) ?? ABSENT],
  }));
}

function settingsOf({ summary, plan }: LoadedRun): Map<string, string> {
  const { settings, network, disk, nodes, bugs, clients } = plan;
  const ms = (milliseconds: number): string => formatDuration(milliseconds * 1e6);
  const percent = (chance: number): string => `${Number((chance * 100).toPrecision(3))} %`;
  const rows: [string, string][] = [
    ['target', showText(plan.target, 60)],
    ['workload', showText(plan.workload, 60)],
    ['seed', showText(plan.seed, 60)],
    ['cluster', showText(summary.cluster, 40)],
    ['nodes', String(nodes.length)],
    ['planted bugs', bugs.map((bug) => showName(bug)).join(', ') || 'none'],
    ...valueRows('option ', plan.options),
    ...valueRows('knob ', settings.workloadOptions),
    ['clients', String(clients.length)],
    ['operations per second', formatCount(settings.rate)],
    ['time limit', ms(plan.timeLimitMs)],
    ['operation timeout', ms(plan.operationTimeoutMs)],
    ['pause before final reads', ms(plan.quiescenceMs)],
    ['chances needed as evidence', String(plan.minEvidence)],
    [
      'memory of a container',
      plan.containerMemoryMb === undefined ? 'default' : `${plan.containerMemoryMb} MB`,
    ],
    ['required guarantees', plan.required?.map((name) => showText(name, 40)).join(', ') ?? 'none'],
    ['kinds of faults', settings.faults.map((kind) => showText(kind, 24)).join(', ') || 'none'],
    ['mean pause between faults', ms(settings.faultIntervalMs)],
    ['mean length of a fault', ms(settings.faultDurationMs)],
    [
      'latency',
      `${network.latency}, at least ${ms(network.minLatencyMs)}, mean ${ms(network.meanLatencyMs)} more`,
    ],
    ['loss', percent(network.loss)],
    ['duplication', percent(network.duplication)],
    ['reordering', network.reordering ? 'yes' : 'no'],
    ['disk sync', `${ms(disk.minSyncMs)} to ${ms(disk.maxSyncMs)}`],
  ];
  return new Map(rows);
}

function valueRows(prefix: string, values: { readonly [name: string]: Value }): [string, string][] {
  return Object.entries(values).map(([name, value]) => [
    `${prefix}${showName(name)}`,
    typeof value === 'string' ? showText(value, 120) : showValue(value, 120),
  ]);
}

/** A row of a comparison: the values of two runs under one name. */
export interface ComparedRow {
  readonly name: string;
  readonly values: readonly [string, string];
  /** True if the difference matters; by default it does when the values are not equal. */
  readonly differs?: boolean;
  /** Colours of the two values, if any. */
  readonly tones?: readonly [Tone | undefined, Tone | undefined];
}

type Tone = Parameters<typeof icon>[0];

/** Names of the two runs. */
export const letters = ['A', 'B'] as const;

/** Returns whether the two values differ in a way that matters. */
export const isDiffering = ({ values: [one, other], differs = one !== other }: ComparedRow): boolean =>
  differs;

/** Renders a row for each name and a column for each run. Differences are marked. */
export function compareTable(label: string, what: string, rows: readonly ComparedRow[]): Markup {
  return html`<div class="scroll" tabindex="0" role="group" aria-label="${label}">
    <table class="compared">
      <thead>
        <tr>
          <th>${what}</th>
          ${letters.map((letter) => html`<th><span class="letter">${letter}</span></th>`)}
        </tr>
      </thead>
      <tbody>
        ${rows.map(
          (row) =>
            html`<tr class="${isDiffering(row) ? 'differs' : ''}">
              <th scope="row">
                ${row.name}${isDiffering(row) && html` <span class="mark" title="differs">≠</span>`}
              </th>
              ${row.values.map((value, index) => html`<td class="${row.tones?.[index] ?? ''}">${row.tones?.[index] && icon(row.tones[index])}<bdi>${value}</bdi></td>`)}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

const WINDOWS = 60;
const FEWEST_WINDOWS = 6;
const SHARES = [0.5, 0.95, 0.99] as const;
const WIDTH = 480;
const HEIGHT = 120;

interface Measures {
  /** Durations of acknowledged operations in nanoseconds, sorted. */
  readonly latencies: Float64Array;
  /** Length of the run in nanoseconds of its own time. */
  readonly endedAt: number;
  readonly counts: Readonly<Record<'ok' | 'fail' | 'info', number>>;
  /** Operations begun per second in each window, by outcome. */
  readonly rates: readonly Readonly<Record<'ok' | 'fail' | 'info', number>>[];
  readonly quantiles: ReturnType<typeof quantilesOver>;
}

/**
 * Renders how fast two runs were and how their operations ended, in numbers and over time. Both pictures have the same
 * scale.
 */
export function measuresSection(pair: readonly [LoadedRun, LoadedRun]): Markup {
  const measures = pair.map(measure) as [Measures, Measures];
  return html`<section id="measures">
    <h2>Latency and rate</h2>
    ${compareTable('Latency and rate', 'Of the clients’ operations', rowsOf(measures))}
    <div class="pair">
      ${diagrams(measures, 'Latency', latencyDiagram, Math.max(...measures.map(longest)))}
    </div>
    <div class="pair">${diagrams(measures, 'Rate', rateDiagram, Math.max(...measures.map(busiest)))}</div>
  </section>`;
}

function measure({ history }: LoadedRun): Measures {
  const own = history.operations.filter(({ final }) => !final);
  const answered = own.filter(({ type }) => type === 'ok');
  const ns = answered.map(({ invokedAt, completedAt }) => Math.max(1, completedAt - invokedAt));
  const endedAt = Math.max(1, history.endedAt);
  const perSecond = WINDOWS / (endedAt / 1e9);
  const rates = Array.from({ length: WINDOWS }, () => ({ ok: 0, fail: 0, info: 0 }));
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const { invokedAt, type } of own) {
    const window = rates[Math.min(WINDOWS - 1, Math.floor((invokedAt / endedAt) * WINDOWS))];
    if (window) window[type] += perSecond;
    counts[type]++;
  }
  return {
    latencies: Float64Array.from(ns).sort(),
    endedAt,
    counts,
    rates,
    quantiles: quantilesOver(
      { ends: answered.map(({ completedAt }) => completedAt), ns },
      endedAt,
      // Each window needs enough answers for quantiles.
      Math.max(FEWEST_WINDOWS, Math.min(WINDOWS, Math.floor(ns.length / 12))),
      SHARES,
    ),
  };
}

function rowsOf([a, b]: readonly [Measures, Measures]): ComparedRow[] {
  const row = (name: string, of: (measures: Measures) => string): ComparedRow => ({
    name,
    values: [of(a), of(b)],
    // Two runs are never equally fast, so this is not marked as a difference.
    differs: false,
  });
  const quantile =
    (share: number) =>
    ({ latencies }: Measures): string =>
      latencies.length === 0
        ? '–'
        : formatDuration(latencies[Math.ceil(share * latencies.length) - 1] as number);
  const count =
    (type: 'ok' | 'fail' | 'info') =>
    ({ counts, endedAt }: Measures): string =>
      `${formatCount(counts[type])} (${(counts[type] / (endedAt / 1e9)).toFixed(1)} per second)`;
  return [
    row('ok', count('ok')),
    row('failed', count('fail')),
    row('unknown', count('info')),
    row('half answered within', quantile(0.5)),
    row('95 % within', quantile(0.95)),
    row('99 % within', quantile(0.99)),
    row('all within', quantile(1)),
    row('lasted', ({ endedAt }) => formatDuration(endedAt)),
  ];
}

const longest = ({ quantiles }: Measures): number =>
  Math.max(1, ...quantiles.map(({ ns }) => ns.at(-1) ?? 1));
const busiest = ({ rates }: Measures): number =>
  Math.max(1, ...rates.map(({ ok, fail, info }) => ok + fail + info));

function diagrams(
  measures: readonly Measures[],
  title: string,
  draw: (measures: Measures, most: number) => Markup,
  most: number,
): Markup[] {
  const unit = title === 'Latency' ? formatDuration(most) : `${formatCount(Math.ceil(most))} per second`;
  const what =
    title === 'Latency'
      ? 'below the lines 50, 95 and 99 % of those that were ok'
      : 'operations begun, by how they ended';
  return measures.map(
    (measure, index) =>
      html`<figure class="plot">
        <figcaption>
          <span class="letter">${letters[index]}</span> <strong>${title}</strong> ${what}; up to ${unit}
        </figcaption>
        <svg
          viewBox="0 0 ${WIDTH} ${HEIGHT + 16}"
          role="img"
          aria-label="${title} over time of ${letters[index]}"
        >
          <line class="axis" x1="0" x2="${WIDTH}" y1="${HEIGHT + 0.5}" y2="${HEIGHT + 0.5}" />
          ${draw(measure, most)}
          <text x="0" y="${HEIGHT + 13}">0 s</text>
          <text class="last" x="${WIDTH}" y="${HEIGHT + 13}">${formatDuration(measure.endedAt)}</text>
        </svg>
      </figure>`,
  );
}

function latencyDiagram({ quantiles, endedAt }: Measures, most: number): Markup {
  const least = 1e5;
  const y = (ns: number): string => {
    const part = Math.log(Math.max(ns, least) / least) / Math.log(Math.max(most / least, 10));
    return (HEIGHT - part * (HEIGHT - 4)).toFixed(1);
  };
  const x = (ns: number): string => ((ns / endedAt) * WIDTH).toFixed(1);
  return html`${SHARES.map((_, share) => {
    let path = '';
    let drawnTo = -1;
    for (const { from, to, ns } of quantiles) {
      const height = y(ns[share] as number);
      path += `${from > drawnTo ? 'M' : 'L'}${x(from)} ${height}L${x(to)} ${height}`;
      drawnTo = to;
    }
    return path !== '' && html`<path class="quantile q${share}" d="${path}" />`;
  })}`;
}

function rateDiagram({ rates }: Measures, most: number): Markup {
  const width = WIDTH / WINDOWS;
  return html`${rates.map((rate, index) => {
    let base = 0;
    return (['fail', 'info', 'ok'] as const).map((type) => {
      const height = (rate[type] / most) * (HEIGHT - 4);
      if (height === 0) return false;
      base += height;
      return html`<rect
        class="${type}"
        x="${(index * width).toFixed(2)}"
        y="${(HEIGHT - base).toFixed(1)}"
        width="${(width - 1).toFixed(2)}"
        height="${height.toFixed(1)}"
      />`;
    });
  })}`;
}
