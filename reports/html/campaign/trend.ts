// Charts how the results of campaigns with the same matrix changed over time, typically from one nightly run to the next.

import { showText } from '../../../src/base/escape.js';
import { formatCount, pluralize } from '../../../src/base/format.js';
import type { TrendEntry } from '../../../src/search/campaign/trend.js';
import { outOf, percent } from '../../model/phrases.js';
import { toneOf } from '../../model/verdict.js';
import { chart, formatPoints, horizontalLine, type Point, tooltip } from '../base/chart.js';
import {
  code,
  collapsible,
  definitions,
  list,
  omittedNote,
  paragraph,
  section,
  table,
} from '../base/components.js';
import { type Content, Markup, tag } from '../base/markup.js';

const MAX_CAMPAIGNS = 60;
/** Maximum number of failure kinds that get a chart. The most frequent ones are chosen. */
const MAX_KINDS = 12;
const MAX_NAMED_FAILURES = 8;
/** Minimum number of columns in a chart, which keeps the first few campaigns from filling it. */
const MIN_COLUMNS = 12;
const WIDTH = 240;
const HEIGHT = 64;

type Trend = readonly TrendEntry[];

/** Renders the trend section of a campaign's report, unless it is the first campaign. */
export function trendSection(trend: Trend): Content {
  if (trend.length < 2) return false;
  const scope = `This campaign and ${pluralize(trend.length - 1, 'earlier one')} with the same cells and settings.`;
  return section('trend', 'Trend', paragraph(scope, 'lead'), trendPanels(trend));
}

/** Renders a trend as small multiples with one column per campaign, unless there is only one campaign. */
export function trendPanels(all: Trend): Content {
  const trend = all.slice(-MAX_CAMPAIGNS);
  const last = trend.at(-1);
  if (trend.length < 2 || !last) return false;
  const { appeared, vanished = [] } = last;
  const panel = (title: string, current: string, drawing: Markup): Content => [
    tag('h3', {}, title),
    paragraph(current, 'current'),
    drawing,
  ];
  const rateChart = barChart(
    trend,
    'rate',
    ({ rate = 0 }) => rate,
    (rate) => `${rate.toFixed(1)} per second`,
  );
  const panels = [
    panel('Pass rate', formatPassRate(last), passRateChart(trend)),
    panel('Seeds per second', last.rate?.toFixed(1) ?? '–', rateChart),
    panel(
      'New and resolved failures',
      appeared ? `${appeared.length} new, ${vanished.length} resolved` : '–',
      changesChart(trend),
    ),
    ...frequentKinds(trend).map((kind) => {
      const fractionOf = (campaign: TrendEntry): number =>
        seedsWith(kind, campaign) / Math.max(1, campaign.seeds);
      const drawing = barChart(trend, 'kind', fractionOf, (fraction) => `${percent(fraction)} of seeds`);
      return panel(showText(kind, 40), outOf(seedsWith(kind, last), last.seeds), drawing);
    }),
  ];
  return tag('div', { class: 'trend' }, list('ul', 'panels', panels), changesList(last), trendTable(trend));
}

const seedsWith = (kind: string, { kinds }: TrendEntry): number =>
  Object.hasOwn(kinds, kind) ? (kinds[kind] ?? 0) : 0;
const formatPassRate = ({ valid, seeds }: TrendEntry): string => (seeds === 0 ? '–' : percent(valid / seeds));
const dateOf = ({ startedAt }: TrendEntry): string => showText(startedAt.slice(0, 16).replace('T', ' '), 20);
const columnWidth = (trend: Trend): number => WIDTH / Math.max(MIN_COLUMNS, trend.length);
const baseline = (y: number): Markup => horizontalLine({ left: 0, right: WIDTH }, y, 'axis');

function frequentKinds(trend: Trend): string[] {
  const total = (kind: string): number => trend.reduce((sum, campaign) => sum + seedsWith(kind, campaign), 0);
  const kinds = new Set(trend.flatMap((campaign) => Object.keys(campaign.kinds)));
  return [...kinds].sort((a, b) => total(b) - total(a) || (a < b ? -1 : 1)).slice(0, MAX_KINDS);
}

function passRateChart(trend: Trend): Markup {
  const measured = trend.filter(({ seeds }) => seeds > 0);
  const worst = Math.min(1, ...measured.map(({ valid, seeds }) => valid / seeds));
  // Differences near 100% matter, so the axis starts just below the worst rate.
  const min = worst === 1 ? 0.9 : Math.max(0, worst - (1 - worst) * 0.15);
  const pointOf = (campaign: TrendEntry): Point => ({
    x: (trend.indexOf(campaign) + 0.5) * columnWidth(trend),
    y: 6 + ((1 - campaign.valid / campaign.seeds) / (1 - min)) * (HEIGHT - 12),
  });
  const dots = measured.map((campaign) => {
    const { x, y } = pointOf(campaign);
    const attributes = {
      class: toneOf(campaign.valid === campaign.seeds),
      cx: x,
      cy: y,
      r: trend.length > 30 ? 2 : 3,
    };
    return tag('circle', attributes, tooltip(`${dateOf(campaign)}: ${formatPassRate(campaign)}`));
  });
  const rates = trend.map(formatPassRate);
  const line = tag('polyline', { class: 'pass', points: formatPoints(...measured.map(pointOf)) });
  return chart(
    `Pass rate of ${trend.length} campaigns, from ${rates[0]} to ${rates.at(-1)}`,
    WIDTH,
    HEIGHT,
    baseline(6),
    line,
    dots,
  );
}

/** Draws the bar of one campaign between two y coordinates. */
function bar(
  trend: Trend,
  campaign: TrendEntry,
  className: string,
  [y, height]: readonly [number, number],
  title: string,
): Markup {
  const column = columnWidth(trend);
  const gap = Math.min(2, column * 0.15);
  const box = { x: trend.indexOf(campaign) * column + gap, y, width: Math.max(1, column - 2 * gap), height };
  return tag('rect', { class: className, ...box }, tooltip(`${dateOf(campaign)}: ${title}`));
}

function barChart(
  trend: Trend,
  className: string,
  valueOf: (campaign: TrendEntry) => number,
  format: (value: number) => string,
): Markup {
  const values = trend.map(valueOf);
  const max = Math.max(...values);
  const bars = trend.map((campaign) => {
    const height = (valueOf(campaign) / (max || 1)) * (HEIGHT - 6);
    return bar(trend, campaign, className, [HEIGHT - height, height], format(valueOf(campaign)));
  });
  const label = `${trend.length} campaigns, latest ${format(values.at(-1) ?? 0)}, highest ${format(max)}`;
  return chart(label, WIDTH, HEIGHT, baseline(HEIGHT - 0.5), bars);
}

/** Draws the number of new failures upward and the number of resolved ones downward. */
function changesChart(trend: Trend): Markup {
  const middle = HEIGHT / 2;
  const max = Math.max(
    1,
    ...trend.flatMap(({ appeared = [], vanished = [] }) => [appeared.length, vanished.length]),
  );
  const unit = (middle - 3) / max;
  const bars = trend.map((campaign) => {
    const [added, resolved] = [campaign.appeared?.length ?? 0, campaign.vanished?.length ?? 0];
    return [
      added > 0 && bar(trend, campaign, 'new', [middle - added * unit, added * unit], `${added} new`),
      resolved > 0 && bar(trend, campaign, 'resolved', [middle, resolved * unit], `${resolved} resolved`),
    ];
  });
  return chart(
    `New and resolved failures in ${trend.length} campaigns`,
    WIDTH,
    HEIGHT,
    bars,
    baseline(middle),
  );
}

function changesList({ appeared = [], vanished = [] }: TrendEntry): Content {
  const rows = Object.entries({ 'New in the latest campaign': appeared, 'No longer occurring': vanished })
    .filter(([, names]) => names.length > 0)
    .map(([title, names]) => {
      const shown = names
        .slice(0, MAX_NAMED_FAILURES)
        .map((name) => paragraph(showText(name, 160), names === appeared ? 'wrong' : undefined));
      return [title, [shown, omittedNote(names.length - MAX_NAMED_FAILURES)]] as const;
    });
  return definitions('phrases', rows);
}

function trendTable(trend: Trend): Markup {
  const header = [
    'Started',
    'Commit',
    'Seeds',
    'Pass rate',
    'Failed',
    'Unknown',
    'New',
    'Resolved',
    'Seeds per second',
  ];
  const rows = trend
    .toReversed()
    .map((campaign) => [
      dateOf(campaign),
      campaign.commit && code(showText(campaign.commit.slice(0, 12), 20)),
      [formatCount(campaign.seeds), !campaign.complete && ', interrupted'],
      formatPassRate(campaign),
      formatCount(campaign.invalid),
      formatCount(campaign.unknown),
      campaign.appeared?.length,
      campaign.vanished?.length,
      campaign.rate?.toFixed(1),
    ]);
  return collapsible(`Table of ${pluralize(trend.length, 'campaign')}`, table('Campaigns', header, rows));
}
