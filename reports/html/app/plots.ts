// The time series below the timeline: latency, throughput, staleness, replication lag and clock skew. uPlot draws their
// scales, axes, lines and bars. Scatter plots can have a million points, so those are rasterized separately.

import uPlot from 'uplot';
import { lowerBound } from '../../../src/base/binary-search.js';
import { formatCount, formatDuration } from '../../../src/base/format.js';
import { present } from '../../model/phrases.js';
import { clockOffset, hasClockSkew, type PageCluster, type PagePoints } from '../../timeline/data.js';
import { LATENCY_QUANTILES, quantilesOver } from '../../timeline/quantiles.js';
import type { PlotArea } from '../base/chart.js';
import {
  type Context,
  drawCursor,
  drawFaultWindows,
  labelFont,
  niceStep,
  Raster,
  rasterColor,
  themed,
  timeArea,
  timeAt,
  timeTicks,
  xOf,
} from './canvas.js';
import { formatOffset } from './cluster-state.js';
import { element } from './dom.js';
import { matchesFilter, type RunData } from './run-data.js';
import { operationLines } from './selection.js';
import type { Panel } from './stage.js';
import { View } from './view.js';

/** The parts of a plot that are computed when it is first drawn, so that the page opens sooner. */
interface Chart {
  readonly scale: uPlot.Scale;
  readonly axis: Pick<uPlot.Axis, 'values' | 'splits' | 'filter' | 'space'>;
  readonly series: readonly uPlot.Series[];
  /** Returns the times in the visible interval, followed by the values of each series. */
  readonly data: (area: PlotArea) => (number | null)[][];
  readonly overlay?: (context: Context, area: PlotArea, y: (value: number) => number) => void;
}

interface Caption {
  readonly title: string;
  readonly subtitle: string;
  /** Names with their colors. */
  readonly legend?: readonly (readonly [name: string, color: string])[];
}

/** A line that is sampled once per pixel. A null value leaves a gap. */
interface Line extends uPlot.Series {
  readonly color: string;
  readonly valueAt: (time: number) => number | null;
}

/** Durations over time, on a logarithmic scale. A point with a time of NaN is skipped. */
interface Scatter {
  readonly times: ArrayLike<number>;
  readonly durations: ArrayLike<number>;
  /** Colors in drawing order, and the index of each point's color. */
  readonly colors: readonly string[];
  readonly colorIndex?: (point: number) => number;
  /** Returns the operation that a point belongs to. */
  readonly operationOf?: (point: number) => number;
  readonly lines: readonly Line[];
}

const CAPTION_HEIGHT = 28;
const AXIS_HEIGHT = 24;
const QUANTILE_WINDOWS = 60;
const BUCKET_WIDTH = 7;
/** Distance in pixels within which the pointer hits a point. */
const HIT_RADIUS = 8;
/** Clock offset in milliseconds at which the scale changes from linear to logarithmic. */
const LINEAR_SKEW_MS = 0.1;
/** Clock errors that differ by more than this factor need a logarithmic scale, or the small ones would be invisible. */
const MAX_LINEAR_RATIO = 30;

const nodeColors = ['write', 'read', 'info', 'fail', 'other'];
const outcomeLegend = [
  ['ok', 'ok'],
  ['failed', 'fail'],
  ['unknown', 'info'],
] as const;

/** Creates the plots of a run. Those without anything to show are omitted. */
export function plotPanels(data: RunData, view: View): Panel[] {
  const { stale, lag, cluster, faults } = data;
  return present([
    latencyPlot(data, view),
    throughputPlot(data, view),
    stale.times.length > 0 && stalenessPlot(data, view),
    lag.times.length > 0 && lagPlot(data, view),
    cluster && hasClockSkew(cluster, faults) && skewPlot(data, view, cluster),
  ]);
}

/** Creates a panel whose time axis, fault windows and cursor follow the view. */
function plotPanel(
  data: RunData,
  view: View,
  height: number,
  { title, subtitle, legend = [] }: Caption,
  create: () => Chart,
): Panel {
  const keys = legend.map(([name, color]) =>
    element('span', {}, element('i', { className: `swatch ${color}` }), name),
  );
  const caption = element(
    'p',
    {},
    element('strong', {}, title),
    element('span', { className: 'subtitle' }, subtitle),
    ...keys,
  );
  const container = element('div', { className: 'plot' }, caption);
  container.style.height = `${height}px`;
  let area = timeArea(0);
  let state: { readonly chart: Chart; readonly plot: uPlot } | undefined;

  const inCssPixels = (paint: (context: Context, plot: uPlot) => void) => (plot: uPlot) => {
    plot.ctx.save();
    plot.ctx.scale(devicePixelRatio, devicePixelRatio);
    paint(plot.ctx, plot);
    plot.ctx.restore();
  };
  const optionsFor = ({ scale, axis, series, overlay }: Chart, width: number): uPlot.Options => {
    const style = {
      stroke: () => themed('muted'),
      grid: { stroke: () => themed('hairline'), width: 1 },
      ticks: { show: false },
      font: labelFont(),
    };
    // A label at the right edge would be cut off.
    const labels = () =>
      timeTicks(view, area).map(({ time, label }) => (xOf(time, view, area) < area.right - 16 ? label : ''));
    const drawPoints = inCssPixels((context, plot) =>
      overlay?.(context, area, (value) => area.top + plot.valToPos(value, 'y')),
    );
    return {
      width,
      height,
      padding: [CAPTION_HEIGHT, width - area.right, 0, 0],
      cursor: { show: false },
      legend: { show: false },
      scales: { x: { time: false, range: () => [view.from, view.to] }, y: scale },
      axes: [
        {
          ...style,
          size: AXIS_HEIGHT,
          space: 1,
          incrs: () => [view.span],
          splits: () => timeTicks(view, area).map(({ time }) => time),
          values: labels,
        },
        { ...style, size: () => area.left, ...axis },
      ],
      series: [{}, ...series.map((options) => ({ ...options, points: { show: false } }))],
      hooks: {
        drawClear: [inCssPixels((context) => drawFaultWindows(context, view, area, data.faults))],
        drawAxes: [drawPoints],
        draw: [inCssPixels((context) => drawCursor(context, view, area))],
      },
    };
  };
  const draw = (width: number): void => {
    area = timeArea(width, CAPTION_HEIGHT, height - AXIS_HEIGHT);
    const chart = state?.chart ?? create();
    const values = chart.data(area) as uPlot.AlignedData;
    const { plot } = (state ??= { chart, plot: new uPlot(optionsFor(chart, width), values, container) });
    plot.batch(() => {
      if (plot.width !== width) plot.setSize({ width, height });
      plot.setData(values);
    });
  };
  return { element: container, label: `${title} over time: ${subtitle}`, draw };
}

/** Returns the series and data of the given lines. */
function sampled(view: View, lines: readonly Line[]): Pick<Chart, 'series' | 'data'> {
  return {
    series: lines.map((line) => ({ width: 1.25, ...line, stroke: () => themed(line.color) })),
    data: (area) => {
      const times = Array.from({ length: area.right - area.left + 1 }, (_, x) =>
        timeAt(area.left + x, view, area),
      );
      return [times, ...lines.map(({ valueAt }) => times.map(valueAt))];
    },
  };
}

/** Creates a scatter plot, together with a function that finds the point under the pointer. */
function scatterPlot(data: RunData, view: View, height: number, caption: Caption, create: () => Scatter) {
  const raster = new Raster();
  let drawn:
    | { readonly times: ArrayLike<number>; readonly ys: Float32Array; readonly area: PlotArea }
    | undefined;
  const panel = plotPanel(data, view, height, caption, () => {
    const { times, durations, colors, colorIndex, operationOf, lines } = create();
    const decades = decadesAround(
      Float64Array.from(durations).filter((_, point) => !Number.isNaN(times[point])),
      lines,
    );
    const [min = 1, max = 10] = [decades[0], decades.at(-1)];
    const step = Math.ceil((decades.length * 22) / (height - CAPTION_HEIGHT - AXIS_HEIGHT + 22));
    const size = times.length < 100 ? 5 : 2.5;
    const overlay: Chart['overlay'] = (context, area, y) => {
      const ys = drawn?.ys ?? Float32Array.from(durations, (duration) => y(Math.max(min, duration)));
      drawn = { times, ys, area };
      const { from, to, hovered } = view;
      const isFiltered = operationOf && (view.key !== undefined || view.matches !== undefined);
      let ring: number | undefined;
      raster.begin(area);
      for (const isMatch of isFiltered ? [false, true] : [true]) {
        for (const [index, name] of colors.entries()) {
          const color = rasterColor(name, isMatch ? 0.75 : 0.12);
          for (let point = 0; point < times.length; point++) {
            const time = times[point] as number;
            if (!(time >= from && time <= to) || (colorIndex?.(point) ?? 0) !== index) continue;
            if (isFiltered && matchesFilter(data, operationOf(point), view) !== isMatch) continue;
            if (hovered !== undefined && operationOf?.(point) === hovered) ring = point;
            raster.dot(xOf(time, view, area), ys[point] as number, size, color);
          }
        }
      }
      raster.paint(context);
      if (ring !== undefined) drawRing(context, xOf(times[ring] as number, view, area), ys[ring] as number);
    };
    return {
      // uPlot needs at least one series, even if it is empty.
      ...sampled(view, lines.length > 0 ? lines : [{ color: 'text', valueAt: () => null }]),
      scale: { distr: 3, range: () => [min, max] },
      axis: {
        splits: () => decades.filter((_, index) => index % step === 0),
        filter: (_, splits) => splits,
        values: (_, splits) => splits.map(formatDuration),
      },
      overlay,
    };
  });
  const pointAt = (x: number, y: number): number | undefined => {
    if (!drawn) return undefined;
    const { times, ys, area } = drawn;
    let nearest: number | undefined;
    let distance = HIT_RADIUS;
    for (let point = 0; point < times.length; point++) {
      const dx = xOf(times[point] as number, view, area) - x;
      const candidate = Math.abs(dx) < distance ? Math.hypot(dx, (ys[point] as number) - y) : Infinity;
      if (candidate < distance) [nearest, distance] = [point, candidate];
    }
    return nearest;
  };
  return { panel, pointAt };
}

/** Returns at least two powers of ten that cover the given durations and the start of the given lines. */
function decadesAround(durations: Float64Array, lines: readonly Line[]): number[] {
  const levels = lines.flatMap(({ valueAt }) => valueAt(0) ?? []);
  const max = durations.reduce((a, b) => Math.max(a, b), Math.max(0, ...levels)) || 1e6;
  const min = durations.reduce((a, b) => Math.min(a, b), Math.min(max, ...levels));
  const first = Math.floor(Math.log10(Math.max(1, min)));
  return Array.from(
    { length: Math.max(2, Math.ceil(Math.log10(max)) - first + 1) },
    (_, index) => 10 ** (first + index),
  );
}

function drawRing(context: Context, x: number, y: number): void {
  context.strokeStyle = themed('text');
  context.lineWidth = 1.5;
  context.setLineDash([]);
  context.beginPath();
  context.arc(x, y, 4.5, 0, 2 * Math.PI);
  context.stroke();
}

function latencyPlot(data: RunData, view: View): Panel {
  const caption = {
    title: 'Latency',
    subtitle: 'by time of completion; lines are p50, p95 and p99 of successful operations',
    legend: outcomeLegend,
  };
  const { panel, pointAt } = scatterPlot(data, view, 190, caption, () => {
    const times = data.end.map((end, position) => (data.open[position] ? NaN : end));
    const durations = data.end.map((end, position) => Math.max(1, end - (data.start[position] as number)));
    const ofSuccessful = (column: Float64Array): Float64Array =>
      column.filter((_, position) => data.type[position] === 0);
    const windows = quantilesOver(
      { ends: ofSuccessful(times), ns: ofSuccessful(durations) },
      view.end,
      QUANTILE_WINDOWS,
      LATENCY_QUANTILES,
    );
    const lines = LATENCY_QUANTILES.map((_, line): Line => ({
      color: 'text',
      alpha: 0.85 - 0.2 * line,
      dash: line === 0 ? [] : [6 / line, 3],
      valueAt: (time) => windows.find(({ from, to }) => from <= time && time <= to)?.ns[line] ?? null,
    }));
    // Failures are drawn last, so that they are not hidden.
    const colorIndex = (position: number): number => (3 - (data.type[position] as number)) % 3;
    return {
      times,
      durations,
      lines,
      colors: ['ok', 'info', 'fail'],
      colorIndex,
      operationOf: (position) => position,
    };
  });
  return { ...panel, operationAt: pointAt };
}

/** Creates a scatter plot of points that the report has precomputed. */
function pointsPlot(
  data: RunData,
  view: View,
  points: PagePoints,
  caption: Caption,
  describe: (duration: string, owner: number) => string[],
  extra: Partial<Scatter> = {},
): Panel {
  const subtitle = caption.subtitle + (points.every > 1 ? `; 1 in ${points.every} shown` : '');
  const { panel, pointAt } = scatterPlot(data, view, 150, { ...caption, subtitle }, () => ({
    ...points,
    colors: ['info'],
    lines: [],
    ...extra,
  }));
  const tooltipAt = (x: number, y: number): string[] | undefined => {
    const point = pointAt(x, y);
    return point === undefined
      ? undefined
      : describe(formatDuration(points.durations[point] as number), points.owners[point] as number);
  };
  return { ...panel, tooltipAt };
}

function stalenessPlot(data: RunData, view: View): Panel {
  const { stale, predictedFresh } = data;
  const lines =
    predictedFresh === undefined
      ? []
      : [
          {
            color: 'text',
            dash: [5, 4],
            valueAt: () => predictedFresh || stale.durations.reduce((a, b) => Math.min(a, b)),
          },
        ];
  const subtitle = `how long ago the value of a read had been overwritten${lines.length > 0 ? '; 99% of reads are predicted to be fresh beyond the line' : ''}`;
  const describe = (duration: string, position: number): string[] => [
    `${duration} stale`,
    ...operationLines(data, position),
  ];
  return pointsPlot(data, view, stale, { title: 'Staleness', subtitle }, describe, {
    lines,
    operationOf: (point) => stale.owners[point] as number,
  });
}

function lagPlot(data: RunData, view: View): Panel {
  const caption = {
    title: 'Replication lag',
    subtitle: 'from the first replica that applied a write to each of the others',
  };
  return pointsPlot(data, view, data.lag, caption, (duration, node) => [
    `${duration} after the first replica`,
    `replica ${data.cluster?.names[node] ?? ''}`,
  ]);
}

function throughputPlot(data: RunData, view: View): Panel {
  // uPlot does not stack bars, so each series includes those that are drawn over it.
  const layers = [
    { color: 'ok', outcomes: [0, 1, 2] },
    { color: 'info', outcomes: [1, 2] },
    { color: 'fail', outcomes: [1] },
  ];
  let cache: (Pick<View, 'key' | 'matches'> & { readonly sums: readonly Uint32Array[] }) | undefined;
  const prefixCounts = (outcomes: readonly number[]): Uint32Array => {
    const sums = new Uint32Array(data.count + 1);
    for (let i = 0; i < data.count; i++)
      sums[i + 1] =
        (sums[i] as number) +
        Number(outcomes.includes(data.type[i] as number) && matchesFilter(data, i, view));
    return sums;
  };
  const buckets = ({ left, right }: PlotArea): number[][] => {
    const { key, matches } = view;
    if (!cache || cache.key !== key || cache.matches !== matches)
      cache = { key, matches, sums: layers.map(({ outcomes }) => prefixCounts(outcomes)) };
    // Buckets are aligned to multiples of their length, so that panning does not change their counts.
    const step = niceStep(view.span, (right - left) / BUCKET_WIDTH);
    const first = Math.floor(view.from / step);
    const centers = Array.from(
      { length: Math.floor(view.to / step) - first + 1 },
      (_, index) => (first + index + 0.5) * step,
    );
    const before = (sums: Uint32Array, time: number): number => sums[lowerBound(data.start, time)] as number;
    const rates = cache.sums.map((sums) =>
      centers.map(
        (center) => ((before(sums, center + step / 2) - before(sums, center - step / 2)) * 1e9) / step,
      ),
    );
    return [centers, ...rates];
  };
  const formatRate = (rate: number): string =>
    rate >= 10_000 ? `${formatCount(Math.round(rate / 1000))}k` : formatCount(rate);
  return plotPanel(
    data,
    view,
    150,
    { title: 'Throughput', subtitle: 'operations invoked per second', legend: outcomeLegend },
    () => ({
      scale: { range: (_, _min, max) => [0, Math.max(1, max) * 1.05] },
      axis: { space: 24, values: (_, splits) => splits.map(formatRate) },
      series: layers.map(({ color }) => ({
        fill: () => themed(color),
        width: 0,
        paths: uPlot.paths.bars!({ size: [0.9, Infinity] }),
      })),
      data: buckets,
    }),
  );
}

function skewPlot(data: RunData, view: View, cluster: PageCluster): Panel {
  const nodes = cluster.names.slice(0, -1).map((name, node) => ({
    name,
    color: nodeColors[node % nodeColors.length] as string,
    // Later nodes get thinner lines, so that equal offsets do not hide each other.
    width: 3 - 0.5 * (node % nodeColors.length),
    valueAt: (time: number) => clockOffset(node, time, cluster, data.faults),
  }));
  const errorAfter = (duration: number, { offsetMs = 0, driftPpm = 0 } = {}): number =>
    Math.abs(offsetMs) + (Math.abs(driftPpm) * duration) / 1e12;
  const errors = [
    ...cluster.clocks.map((clock) => errorAfter(data.endedAt, clock)),
    ...data.faults.map(({ from, to, effect }) => errorAfter((to ?? data.endedAt) - from, effect?.clock)),
  ].filter((error) => error > 0);
  const max = Math.max(1, ...errors);
  const isLinear = errors.every((error) => error * MAX_LINEAR_RATIO >= max);
  const subtitle = `offset of each wall clock from true time${isLinear ? '' : ' (log scale)'}`;
  const legend = nodes.slice(0, nodeColors.length).map(({ name, color }) => [name, color] as const);
  const panel = plotPanel(data, view, 150, { title: 'Clock skew', subtitle, legend }, () => ({
    ...sampled(view, nodes),
    scale: { ...(!isLinear && { distr: 4, asinh: LINEAR_SKEW_MS }), range: () => [-1.5 * max, 1.5 * max] },
    axis: {
      splits: () => [-max, 0, max],
      filter: (_, splits) => splits,
      values: (_, splits) => splits.map(formatOffset),
    },
  }));
  const tooltipAt = (x: number): string[] => {
    const time = timeAt(x, view, timeArea(panel.element.clientWidth));
    return ['Clock offsets', ...nodes.map(({ name, valueAt }) => `${name}: ${formatOffset(valueAt(time))}`)];
  };
  return { ...panel, tooltipAt };
}
