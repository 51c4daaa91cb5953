// The page that compares two runs side by side.

import { isUnsupported } from '../../../src/api/checker.js';
import type { GuaranteeResult, Verdict } from '../../../src/api/verdict.js';
import { showText } from '../../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../../src/base/format.js';
import type { Operation } from '../../../src/history/operation.js';
import type { LoadedRun } from '../../../src/search/store/stored-runs.js';
import { chart, formatPoints, horizontalLine, svgText } from '../../html/base/chart.js';
import {
  code,
  collapsible,
  headedRow,
  icon,
  paragraph,
  section,
  table,
  timestamp,
} from '../../html/base/components.js';
import { type Content, html, Markup, tag } from '../../html/base/markup.js';
import { findingsOf } from '../../model/anomalies.js';
import { statusOf, titleOf } from '../../model/guarantees.js';
import { formatMs, outOf } from '../../model/phrases.js';
import { optionRows, simulationRows, workloadRows } from '../../model/settings.js';
import {
  describeUnclaimed,
  type Tone,
  toneOfResult,
  toneOfVerdict,
  verdictSummary,
} from '../../model/verdict.js';
import {
  LATENCY_QUANTILES,
  quantileOf,
  quantilesOver,
  type WindowQuantiles,
} from '../../timeline/quantiles.js';
import { buttonLink, fileUrl, pageHeader, type StorePage } from './layout.js';

type Pair<T> = readonly [T, T];

/** One row of a comparison. */
interface ComparedRow {
  readonly name: string;
  readonly values: Pair<Content>;
  /** Whether the difference is significant enough to highlight. */
  readonly differs: boolean;
  readonly tones?: Pair<Tone | undefined>;
}

/** The latency and throughput of a run's workload. */
interface Performance {
  /** Latencies of successful operations in nanoseconds, sorted. */
  readonly latencies: Float64Array;
  readonly quantiles: readonly WindowQuantiles[];
  /** Length of the run in nanoseconds. */
  readonly duration: number;
  readonly counts: ByOutcome;
  /** Operations invoked per second in each window. */
  readonly rates: readonly ByOutcome[];
}

type ByOutcome = Record<Operation['type'], number>;

const LETTERS = ['A', 'B'] as const;
const WINDOWS = 60;
const MIN_WINDOWS = 6;
const WIDTH = 480;
const HEIGHT = 120;
/** Bottom of the latency axis, in nanoseconds. */
const MIN_LATENCY = 1e5;

const both = <T, U>([a, b]: Pair<T>, map: (item: T) => U): Pair<U> => [map(a), map(b)];
const letter = (index: number): Markup => tag('span', { class: 'letter' }, LETTERS[index]);

/** Returns the comparison of two runs: their options, guarantees, anomalies, faults and performance. */
export function comparePage(runs: Pair<LoadedRun>): StorePage {
  const verdicts = both(runs, ({ verdict }) => verdict);
  const anomalies = compareMaps(both(verdicts, anomalyCounts), 'none');
  const faults = compareMaps(both(verdicts, faultCounts), 'none').map((row) => ({
    ...row,
    differs: row.values.includes('none'),
  }));
  const content = [
    pageHeader('Comparison of two runs', tag('div', { class: 'pair' }, runs.map(runCard))),
    optionsSection(compareMaps(both(runs, settingsOf), '–')),
    section(
      'guarantees',
      'Guarantees',
      comparisonTable('Guarantee', guaranteeRows(verdicts)) || paragraph('None were checked.', 'empty'),
    ),
    section(
      'anomalies',
      'Anomalies',
      comparisonTable('Anomaly', anomalies) || paragraph('Neither run has any.', 'empty'),
    ),
    section(
      'faults',
      'Faults',
      comparisonTable('Fault', faults) || paragraph('Neither run has any.', 'empty'),
    ),
    performanceSection(both(runs, measure)),
  ];
  return { title: 'Comparison', tab: 'Runs', content };
}

function runCard(
  { summary: { path, target, workload, seed, hasReport, startedAt }, verdict }: LoadedRun,
  index: number,
): Markup {
  const tone = toneOfVerdict(verdict);
  return html`<article class="card ${tone}">
    <h2>${letter(index)} ${showText(target, 40)} · ${showText(workload, 40)}</h2>
    <p class="conclusion">${icon(tone)} ${verdictSummary(verdict)}. ${describeUnclaimed(verdict, 3)}</p>
    <p class="lead">seed ${code(showText(seed, 60))} · ${timestamp(startedAt)}</p>
    <p class="actions">
      ${hasReport && buttonLink(`${fileUrl(path)}/index.html`, 'Report')}
      ${buttonLink(`${fileUrl(path)}/`, 'Files')}
    </p>
  </article>`;
}

/** Returns one row for each name in either map. */
function compareMaps(maps: Pair<ReadonlyMap<string, string>>, absent: string): ComparedRow[] {
  return [...new Set(maps.flatMap((map) => [...map.keys()]))].map((name) => {
    const values = both(maps, (map) => map.get(name) ?? absent);
    return { name, values, differs: values[0] !== values[1] };
  });
}

function comparisonTable(heading: string, rows: readonly ComparedRow[]): Content {
  const elements = rows.map(({ name, values, differs, tones }) => {
    const cells = values.map((value, index) => {
      const tone = tones?.[index];
      return tag('td', { class: tone }, tone && icon(tone), tag('bdi', {}, value));
    });
    return headedRow(
      [name, differs && html` <span class="mark" title="differs">≠</span>`],
      cells,
      differs && 'differs',
    );
  });
  return table(`Comparison: ${heading}`, [heading, letter(0), letter(1)], elements, 'compared');
}

function settingsOf({ summary, plan }: LoadedRun): Map<string, string> {
  const { settings } = plan;
  return new Map([
    ['target', showText(plan.target, 60)],
    ['workload', showText(plan.workload, 60)],
    ['seed', showText(plan.seed, 60)],
    ['cluster', showText(summary.cluster, 40)],
    ['nodes', String(plan.nodes.length)],
    ...optionRows(plan.options, 'option '),
    ...optionRows(settings.workloadOptions, 'workload option '),
    ['time limit', formatMs(plan.timeLimitMs)],
    ...workloadRows(plan),
    ['faults', settings.faults.map((kind) => showText(kind, 24)).join(', ') || 'none'],
    ['mean time between faults', formatMs(settings.faultIntervalMs)],
    ['mean fault duration', formatMs(settings.faultDurationMs)],
    ...simulationRows(plan),
  ]);
}

function optionsSection(rows: readonly ComparedRow[]): Markup {
  const different = rows.filter(({ differs }) => differs);
  const identical = rows.filter(({ differs }) => !differs);
  const summary =
    different.length === 0
      ? 'All options are identical.'
      : `${outOf(different.length, rows.length)} options differ.`;
  return section(
    'options',
    'Options',
    paragraph(summary, 'lead'),
    comparisonTable('Option', different),
    identical.length > 0 &&
      collapsible(
        pluralize(identical.length, 'identical option'),
        comparisonTable('Identical option', identical),
      ),
  );
}

function guaranteeRows(verdicts: Pair<Verdict>): ComparedRow[] {
  const names = new Set(verdicts.flatMap(({ results }) => results.map(({ guarantee }) => guarantee)));
  const describe = (result: GuaranteeResult | undefined): string => {
    if (!result || isUnsupported(result)) return 'not checked';
    return `${statusOf(result)}${result.claim ? '' : ' (not claimed)'}, ${pluralize(result.evidence.checked, 'case')} checked`;
  };
  return [...names].map((name) => {
    const results = both(verdicts, (verdict) => verdict.results.find(({ guarantee }) => guarantee === name));
    const [a, b] = results;
    return {
      name: titleOf(name),
      values: both(results, describe),
      tones: both(results, (result) => result && toneOfResult(result)),
      // The amount of evidence always differs, so it is not compared.
      differs: a?.holds !== b?.holds || !a?.claim !== !b?.claim,
    };
  });
}

function anomalyCounts({ results }: Verdict): Map<string, string> {
  const counts = new Map<string, number>();
  for (const { kind, count } of results.flatMap(findingsOf))
    counts.set(kind, Math.max(count, counts.get(kind) ?? 0));
  return new Map([...counts].map(([kind, count]) => [showText(kind, 60), `${formatCount(count)}×`]));
}

function faultCounts({ faults }: Verdict): Map<string, string> {
  return new Map(
    faults
      .filter(({ injected }) => injected > 0)
      .map(({ kind, injected, operations }) => [
        showText(kind, 40),
        `${formatCount(injected)}×, during ${pluralize(operations, 'operation')}`,
      ]),
  );
}

function measure({ history }: LoadedRun): Performance {
  const operations = history.operations.filter(({ final }) => !final);
  const succeeded = operations.filter(({ type }) => type === 'ok');
  const ns = succeeded.map(({ invokedAt, completedAt }) => Math.max(1, completedAt - invokedAt));
  const duration = Math.max(1, history.endedAt);
  const rates = Array.from({ length: WINDOWS }, () => ({ ok: 0, fail: 0, info: 0 }));
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const { invokedAt, type } of operations) {
    const window = rates[Math.min(WINDOWS - 1, Math.floor((invokedAt / duration) * WINDOWS))];
    if (window) window[type] += WINDOWS / (duration / 1e9);
    counts[type]++;
  }
  // Each window needs enough samples for its quantiles.
  const windows = Math.max(MIN_WINDOWS, Math.min(WINDOWS, Math.floor(ns.length / 12)));
  const quantiles = quantilesOver(
    { ends: succeeded.map(({ completedAt }) => completedAt), ns },
    duration,
    windows,
    LATENCY_QUANTILES,
  );
  return { latencies: Float64Array.from(ns).sort(), quantiles, duration, counts, rates };
}

/** Renders the performance of both runs as a table, and as charts that share their scales. */
function performanceSection(runs: Pair<Performance>): Markup {
  // Two runs never perform exactly alike, so no row is highlighted.
  const row = (name: string, format: (run: Performance) => string): ComparedRow => ({
    name,
    values: both(runs, format),
    differs: false,
  });
  const countRow = (name: string, type: keyof ByOutcome): ComparedRow =>
    row(
      name,
      ({ counts, duration }) =>
        `${formatCount(counts[type])} (${(counts[type] / (duration / 1e9)).toFixed(1)} per second)`,
    );
  const latencyRow = (name: string, fraction: number): ComparedRow =>
    row(name, ({ latencies }) =>
      latencies.length === 0 ? '–' : formatDuration(quantileOf(latencies, fraction)),
    );
  const rows = [
    countRow('ok', 'ok'),
    countRow('failed', 'fail'),
    countRow('unknown', 'info'),
    ...LATENCY_QUANTILES.map((fraction) => latencyRow(`p${fraction * 100} latency`, fraction)),
    latencyRow('maximum latency', 1),
    row('duration', ({ duration }) => formatDuration(duration)),
  ];
  const maxLatency = Math.max(1, ...runs.flatMap(({ quantiles }) => quantiles.flatMap(({ ns }) => ns)));
  const maxRate = Math.max(
    1,
    ...runs.flatMap(({ rates }) => rates.map(({ ok, fail, info }) => ok + fail + info)),
  );
  return section(
    'performance',
    'Latency and throughput',
    comparisonTable('Client operations', rows),
    chartPair(
      runs,
      'Latency',
      `p50, p95 and p99 of successful operations, up to ${formatDuration(maxLatency)}`,
      (run) => latencyLines(run, maxLatency),
    ),
    chartPair(
      runs,
      'Throughput',
      `invocations by outcome, up to ${formatCount(Math.ceil(maxRate))} per second`,
      (run) => rateBars(run, maxRate),
    ),
  );
}

function chartPair(
  runs: Pair<Performance>,
  title: string,
  caption: string,
  draw: (run: Performance) => Content,
): Markup {
  const charts = runs.map((run, index) => {
    const axis = [
      horizontalLine({ left: 0, right: WIDTH }, HEIGHT + 0.5, 'axis'),
      svgText('0 s', { x: 0, y: HEIGHT + 13 }),
      svgText(formatDuration(run.duration), { x: WIDTH, y: HEIGHT + 13 }, 'end'),
    ];
    return html`<figure class="comparison-chart">
      <figcaption>${letter(index)} <strong>${title}</strong> ${caption}</figcaption>
      ${chart(`${title} of run ${LETTERS[index]} over time`, WIDTH, HEIGHT + 16, axis, draw(run))}
    </figure>`;
  });
  return tag('div', { class: 'pair' }, charts);
}

function latencyLines({ quantiles, duration }: Performance, max: number): Content {
  const point = (time: number, ns: number): string => {
    const fraction = Math.log(Math.max(ns / MIN_LATENCY, 1)) / Math.log(Math.max(max / MIN_LATENCY, 10));
    return formatPoints({ x: (time / duration) * WIDTH, y: HEIGHT - fraction * (HEIGHT - 4) });
  };
  return LATENCY_QUANTILES.map((_, line) => {
    const segments = quantiles.map(({ from, to, ns: { [line]: ns = 0 } }, index) => {
      const command = quantiles[index - 1]?.to === from ? 'L' : 'M';
      return `${command}${point(from, ns)}L${point(to, ns)}`;
    });
    return segments.length > 0 && tag('path', { class: `quantile q${line}`, d: segments.join('') });
  });
}

function rateBars({ rates }: Performance, max: number): Content {
  const width = WIDTH / WINDOWS;
  return rates.map((rate, index) => {
    let y = HEIGHT;
    return (['fail', 'info', 'ok'] as const).map((type) => {
      const height = (rate[type] / max) * (HEIGHT - 4);
      y -= height;
      return height > 0 && tag('rect', { class: type, x: index * width, y, width: width - 1, height });
    });
  });
}
