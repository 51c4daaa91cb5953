import { formatDuration } from '../../../src/base/format.js';
import { clockOffset, clocksGoWrong, type PageCluster, type PagePoints } from '../../timeline/data.js';
import { quantilesOver, type WindowQuantiles } from '../../timeline/quantiles.js';
import {
  drawCursor,
  drawFaultBands,
  drawHeights,
  drawTimeAxis,
  drawTitle,
  type Frame,
  gutter,
  line,
  pixelColor,
  Pixels,
  roundStep,
  shortCount,
  theme,
  timeAt,
  xOf,
} from './canvas.js';
import { firstStartingAfter, isChosen, type RunData } from './run-data.js';
import { operationLines } from './selection.js';
import type { Stage, Surface, TellAt } from './stage.js';
import type { View } from './view.js';

/**
 * Adds the plots: latency and rate always; staleness, replication lag and clock skew where there is something to show.
 */
export function addPlots(data: RunData, view: View, stage: Stage): void {
  const { stale, lag, cluster } = data;
  const latency = new LatencyDiagram(data, view);
  stage.add(latency, 'Latency of every operation over time', {
    find: (...place) => latency.operationAt(...place),
  });
  stage.add(new RateDiagram(data, view), 'Operations begun per second over time, by outcome', {});
  if (stale.at.length > 0) {
    const diagram = new PointsDiagram(data, view, stale, {
      title: 'Staleness',
      unit: 'for how long what a read returned had been overwritten',
      tell: (index) => [
        `${formatDuration(stale.ns[index] as number)} stale`,
        ...operationLines(data, stale.of[index] as number),
      ],
      isChosen: (index) => isChosen(data, stale.of[index] as number, view),
      ...(data.predictedFresh !== undefined && {
        level: { ns: data.predictedFresh, words: 'predicted: 99 % of reads fresh from here on' },
      }),
    });
    stage.add(diagram, 'Staleness of reads over time', { tell: (...place) => diagram.tellAt(...place) });
  }
  if (lag.at.length > 0) {
    const diagram = new PointsDiagram(data, view, lag, {
      title: 'Replication lag',
      unit: 'from the first replica that took in a write to each other one',
      tell: (index) => [
        `${formatDuration(lag.ns[index] as number)} after the first replica`,
        `replica ${cluster?.names[lag.of[index] as number] ?? ''}`,
      ],
    });
    stage.add(diagram, 'Replication lag over time', { tell: (...place) => diagram.tellAt(...place) });
  }
  if (cluster && clocksGoWrong(cluster, data.faults)) {
    const diagram = new SkewDiagram(data, view, cluster);
    const tell: TellAt = (surface, x) => {
      const ns = timeAt(x, view, diagram.frame(surface));
      const nodes = cluster.names.slice(0, -1);
      return [
        'Wall clocks',
        ...nodes.map((name, node) => {
          const ms = diagram.offsetAt(node, ns);
          return `${name}: ${ms === 0 ? 'right' : `${formatDuration(Math.abs(ms) * 1e6)} ${ms < 0 ? 'behind' : 'ahead'}`}`;
        }),
      ];
    };
    stage.add(diagram, 'Offset of every wall clock over time', { tell });
  }
}

/** Number of time windows over which quantiles are computed, and the quantiles. */
const WINDOWS = 60;
const SHARES = [0.5, 0.95, 0.99] as const;
/** Minimum width in pixels of a frame in which the lines have labels. */
const ROOMY = 760;

/** Durations prepared for drawing, in nanoseconds. */
interface Measured {
  /** The ends of the scale. */
  readonly shortest: number;
  readonly longest: number;
  readonly quantiles: readonly WindowQuantiles[];
  /** Height of each operation's point, from 0 to 1. */
  readonly parts: Float32Array;
}

/**
 * The latency of operations over time: a point for each on a logarithmic scale, and lines for the median and the 95th and
 * 99th percentile of acknowledged operations.
 */
export class LatencyDiagram {
  readonly height = 190;
  readonly #data: RunData;
  readonly #view: View;
  #known: Measured | undefined;
  readonly #pixels = new Pixels();

  constructor(data: RunData, view: View) {
    this.#data = data;
    this.#view = view;
  }

  /** Computed when the picture is first visible, so that the page opens sooner. */
  get #measured(): Measured {
    return (this.#known ??= measure(this.#data));
  }

  frame({ width, height }: Surface): Frame {
    return { left: gutter(width), right: width - 12, top: 28, bottom: height - 24 };
  }

  draw(context: CanvasRenderingContext2D, surface: Surface): void {
    const frame = this.frame(surface);
    const lines =
      frame.right - frame.left > ROOMY ? '; below the lines 50, 95 and 99 % of those that were ok' : '';
    drawTitle(context, frame, 'Latency', `at the moment of the answer${lines}`);
    drawFaultBands(context, this.#view, frame, this.#data.faults);
    drawTimeAxis(context, this.#view, frame, true);
    drawHeights(context, frame, this.#heights(frame));
    this.#drawPoints(context, frame);
    this.#drawQuantiles(context, frame);
    drawCursor(context, this.#view, frame);
  }

  #heights(frame: Frame): { y: number; label: string }[] {
    const { shortest, longest } = this.#measured;
    const marks: { y: number; label: string }[] = [];
    for (let ns = shortest; ns <= longest * 1.001; ns *= 10) {
      marks.push({ y: this.#y(ns, frame), label: formatDuration(ns) });
    }
    const most = Math.max(2, Math.floor((frame.bottom - frame.top) / 22));
    const every = Math.ceil(marks.length / most);
    return marks.filter((_, index) => index % every === 0);
  }

  #y(ns: number, { top, bottom }: Frame): number {
    return bottom - partOf(ns, this.#measured) * (bottom - top);
  }

  /**
   * Draws the points. Each pixel is filled only once; operations that did not end with ok come last, so that they are not
   * hidden.
   */
  #drawPoints(context: CanvasRenderingContext2D, frame: Frame): void {
    const { key, found } = this.#view;
    const { ok, info, fail } = theme();
    const kinds = [
      [0, ok],
      [2, info],
      [1, fail],
    ] as const;
    this.#pixels.begin(frame);
    for (const lit of key === undefined && found === undefined ? [true] : [false, true])
      for (const [type, color] of kinds)
        this.#fillPoints(frame, type, pixelColor(color, lit ? 0.75 : 0.12), lit);
    this.#pixels.paint(context);
    if (this.#view.hovered !== undefined) this.#ring(context, frame, this.#view.hovered);
  }

  #fillPoints(frame: Frame, type: number, color: number, lit: boolean): void {
    const data = this.#data;
    const view = this.#view;
    const { left, right, top, bottom } = frame;
    const { from, to } = view;
    const { longest, parts } = this.#measured;
    const scale = (right - left) / view.span;
    for (let i = firstStartingAfter(data, from - longest); i < data.count; i++) {
      if ((data.start[i] as number) > to) break;
      const end = data.end[i] as number;
      if (data.type[i] !== type || end < from || end > to || data.open[i]) continue;
      if (isChosen(data, i, view) !== lit) continue;
      const x = left + (end - from) * scale;
      const y = bottom - (parts[i] as number) * (bottom - top);
      if (!this.#pixels.has(x, y, color)) this.#pixels.dot(x, y, 2.5, color);
    }
  }

  #drawQuantiles(context: CanvasRenderingContext2D, frame: Frame): void {
    context.save();
    context.strokeStyle = theme().text;
    context.lineWidth = 1.25;
    for (const share of SHARES.keys()) {
      context.globalAlpha = 0.85 - 0.2 * share;
      context.setLineDash(share === 0 ? [] : [6 / share, 3]);
      context.beginPath();
      let drawnTo = -Infinity;
      for (const { from, to, ns } of this.#measured.quantiles) {
        if (to < this.#view.from || from > this.#view.to) continue;
        const y = this.#y(ns[share] as number, frame);
        // Dashes outside the frame would take time to draw as well.
        const x = Math.max(frame.left, xOf(from, this.#view, frame));
        const right = Math.min(frame.right, xOf(to, this.#view, frame));
        // Windows without answers leave a gap in the line.
        if (from > drawnTo) context.moveTo(x, y);
        else context.lineTo(x, y);
        context.lineTo(right, y);
        drawnTo = to;
      }
      context.stroke();
    }
    context.restore();
  }

  #ring(context: CanvasRenderingContext2D, frame: Frame, index: number): void {
    const [start, end] = [this.#data.start[index] as number, this.#data.end[index] as number];
    if (this.#data.open[index] || end < this.#view.from || end > this.#view.to) return;
    context.strokeStyle = theme().text;
    context.lineWidth = 1.5;
    context.beginPath();
    context.arc(xOf(end, this.#view, frame), this.#y(end - start, frame), 4.5, 0, 2 * Math.PI);
    context.stroke();
  }

  /** Returns the operation whose point is closest to a position, if one is near. */
  operationAt(surface: Surface, x: number, y: number): number | undefined {
    const data = this.#data;
    const view = this.#view;
    const frame = this.frame(surface);
    const { longest, parts } = this.#measured;
    let best: number | undefined;
    let distance = 8;
    for (let i = firstStartingAfter(data, view.from - longest); i < data.count; i++) {
      if ((data.start[i] as number) > view.to) break;
      if (data.open[i]) continue;
      const end = data.end[i] as number;
      const dx = xOf(end, view, frame) - x;
      if (dx > distance || dx < -distance) continue;
      const dy = frame.bottom - (parts[i] as number) * (frame.bottom - frame.top) - y;
      const away = Math.hypot(dx, dy);
      if (away < distance) {
        best = i;
        distance = away;
      }
    }
    return best;
  }
}

function measure(data: RunData): Measured {
  const acknowledged = { ends: [] as number[], ns: [] as number[] };
  let [least, most] = [Infinity, 0];
  for (let i = 0; i < data.count; i++) {
    if (data.open[i]) continue;
    const ns = Math.max(1, (data.end[i] as number) - (data.start[i] as number));
    least = Math.min(least, ns);
    most = Math.max(most, ns);
    if (data.type[i] !== 0) continue;
    acknowledged.ends.push(data.end[i] as number);
    acknowledged.ns.push(ns);
  }
  const shortest = 10 ** Math.floor(Math.log10(Math.min(least, most || 1e6)));
  const longest = Math.max(shortest * 10, 10 ** Math.ceil(Math.log10(most || 1e6)));
  const parts = new Float32Array(data.count);
  for (let i = 0; i < data.count; i++)
    parts[i] = partOf((data.end[i] as number) - (data.start[i] as number), { shortest, longest });
  const quantiles = quantilesOver(acknowledged, data.endedAt, WINDOWS, SHARES);
  return { shortest, longest, quantiles, parts };
}

/** Returns the height of a duration, from 0 to 1. */
function partOf(ns: number, { shortest, longest }: Pick<Measured, 'shortest' | 'longest'>): number {
  return Math.log(Math.max(ns, shortest) / shortest) / Math.log(longest / shortest);
}

const BUCKET_PIXELS = 7;

/** The number of operations that began in each second, stacked by outcome. */
export class RateDiagram {
  readonly height = 150;
  readonly #data: RunData;
  readonly #view: View;
  #sums: (Pick<View, 'key' | 'found'> & { readonly byOutcome: readonly Uint32Array[] }) | undefined;

  constructor(data: RunData, view: View) {
    this.#data = data;
    this.#view = view;
  }

  frame({ width, height }: Surface): Frame {
    return { left: gutter(width), right: width - 12, top: 28, bottom: height - 24 };
  }

  draw(context: CanvasRenderingContext2D, surface: Surface): void {
    const frame = this.frame(surface);
    const view = this.#view;
    const { counts, step, first } = this.#buckets(frame);
    const perSecond = 1e9 / step;
    const highest =
      counts.reduce((most, [ok, fail, info]) => Math.max(most, ok + fail + info), 0) * perSecond;
    const heightStep = roundStep(Math.max(highest, 1), 3);
    const top = Math.ceil(Math.max(highest, 1) / heightStep) * heightStep;
    const y = (rate: number): number => frame.bottom - (rate / top) * (frame.bottom - frame.top);
    drawTitle(context, frame, 'Rate', 'operations begun per second');
    drawFaultBands(context, view, frame, this.#data.faults);
    drawTimeAxis(context, view, frame, true);
    const marks = Array.from({ length: Math.round(top / heightStep) + 1 }, (_, index) => index * heightStep);
    drawHeights(
      context,
      frame,
      marks.map((rate) => ({ y: y(rate), label: shortCount(rate) })),
    );
    context.save();
    context.beginPath();
    context.rect(frame.left, frame.top - 1, frame.right - frame.left, frame.bottom - frame.top + 1);
    context.clip();
    const colors = theme();
    for (const [index, [ok, fail, info]] of counts.entries()) {
      const left = xOf((first + index) * step, view, frame);
      const width = Math.max(1, xOf((first + index + 1) * step, view, frame) - left - 1);
      let base = 0;
      for (const [count, color] of [
        [fail, colors.fail],
        [info, colors.info],
        [ok, colors.ok],
      ] as const) {
        if (count === 0) continue;
        const [low, high] = [y(base * perSecond), y((base + count) * perSecond)];
        context.globalAlpha = color === colors.ok ? 0.55 : 0.95;
        context.fillStyle = color;
        context.fillRect(left, high, width, low - high);
        base += count;
      }
    }
    context.restore();
    drawCursor(context, view, frame);
  }

  /**
   * Counts operations by outcome. Bucket number `first` begins at `first * step` nanoseconds, so that panning does not
   * change the counts.
   */
  #buckets(frame: Frame): {
    counts: [ok: number, fail: number, info: number][];
    step: number;
    first: number;
  } {
    const data = this.#data;
    const view = this.#view;
    const step = roundStep(view.span, (frame.right - frame.left) / BUCKET_PIXELS);
    const first = Math.floor(view.from / step);
    const last = Math.floor(view.to / step);
    const sums = this.#sumsOf();
    let from = firstStartingAfter(data, first * step);
    const counts = Array.from({ length: last - first + 1 }, (_, bucket): [number, number, number] => {
      const to = firstStartingAfter(data, (first + bucket + 1) * step);
      const [ok, fail, info] = sums.map((sum) => (sum[to] as number) - (sum[from] as number));
      from = to;
      return [ok as number, fail as number, info as number];
    });
    return { counts, step, first };
  }

  /** Returns running totals of the chosen operations for each outcome. They are computed once for each choice. */
  #sumsOf(): readonly Uint32Array[] {
    const data = this.#data;
    const { key, found } = this.#view;
    const sums = this.#sums;
    if (sums && sums.key === key && sums.found === found) return sums.byOutcome;
    const byOutcome = [0, 1, 2].map(() => new Uint32Array(data.count + 1));
    for (const [type, before] of byOutcome.entries()) {
      let sum = 0;
      for (let i = 0; i < data.count; i++) {
        if (data.type[i] === type && isChosen(data, i, this.#view)) sum++;
        before[i + 1] = sum;
      }
    }
    this.#sums = { key, found, byOutcome };
    return byOutcome;
  }
}

/** Title and meaning of a plot of points. */
export interface PointsOptions {
  readonly title: string;
  readonly unit: string;
  /** Returns the text of a point's tooltip. */
  readonly tell: (at: number) => readonly string[];
  /** Returns whether a point belongs to the chosen key or search; by default all do. */
  readonly isChosen?: (at: number) => boolean;
  /** A duration to compare the points with, drawn as a line. */
  readonly level?: { readonly ns: number; readonly words: string };
}

/** Durations over time: a point for each, on a logarithmic scale. */
export class PointsDiagram {
  readonly height = 150;
  readonly #data: RunData;
  readonly #view: View;
  readonly #points: PagePoints;
  readonly #options: PointsOptions;
  readonly #shortest: number;
  readonly #longest: number;
  readonly #pixels = new Pixels();

  constructor(data: RunData, view: View, points: PagePoints, options: PointsOptions) {
    this.#data = data;
    this.#view = view;
    this.#points = points;
    this.#options = options;
    let [shortest, longest] = [Infinity, 0];
    for (const ns of options.level ? [...points.ns, options.level.ns] : points.ns) {
      shortest = Math.min(shortest, ns);
      longest = Math.max(longest, ns);
    }
    this.#shortest = 10 ** Math.floor(Math.log10(Math.max(1, Math.min(shortest, longest || 1e6))));
    this.#longest = Math.max(this.#shortest * 10, 10 ** Math.ceil(Math.log10(longest || 1e6)));
  }

  frame({ width, height }: Surface): Frame {
    return { left: gutter(width), right: width - 12, top: 28, bottom: height - 24 };
  }

  draw(context: CanvasRenderingContext2D, surface: Surface): void {
    const frame = this.frame(surface);
    const view = this.#view;
    const { every } = this.#points;
    const sample = every > 1 ? `, one of ${every} shown` : '';
    drawTitle(context, frame, this.#options.title, `${this.#options.unit}${sample}`, []);
    drawFaultBands(context, view, frame, this.#data.faults);
    drawTimeAxis(context, view, frame, true);
    const marks: { y: number; label: string }[] = [];
    const decades = Math.round(Math.log10(this.#longest / this.#shortest));
    const step = 10 ** Math.max(1, Math.ceil(decades / 4));
    for (let mark = this.#shortest; mark <= this.#longest * 1.001; mark *= step) {
      marks.push({ y: this.#y(mark, frame), label: formatDuration(mark) });
    }
    drawHeights(context, frame, marks);
    this.#drawPoints(context, frame);
    this.#drawLevel(context, frame);
    drawCursor(context, view, frame);
  }

  #drawPoints(context: CanvasRenderingContext2D, frame: Frame): void {
    const { at, ns } = this.#points;
    const [dim, lit] = [0.12, 0.75].map((alpha) => pixelColor(theme().info, alpha)) as [number, number];
    // Few points are drawn larger, so that they are not overlooked.
    const size = at.length < 100 ? 5 : 2.5;
    this.#pixels.begin(frame);
    for (let point = this.#firstAfter(this.#view.from); point < at.length; point++) {
      const moment = at[point] as number;
      if (moment > this.#view.to) break;
      const color = (this.#options.isChosen?.(point) ?? true) ? lit : dim;
      this.#pixels.dot(xOf(moment, this.#view, frame), this.#y(ns[point] as number, frame), size, color);
    }
    this.#pixels.paint(context);
  }

  #drawLevel(context: CanvasRenderingContext2D, frame: Frame): void {
    const { level } = this.#options;
    if (!level) return;
    const y = Math.round(this.#y(Math.max(level.ns, this.#shortest), frame)) + 0.5;
    const colors = theme();
    context.strokeStyle = colors.text;
    context.setLineDash([5, 4]);
    line(context, frame.left, y, frame.right, y);
    context.setLineDash([]);
    context.font = `11px ${colors.font}`;
    context.textAlign = 'right';
    context.fillStyle = colors.text;
    context.fillText(level.words, frame.right - 4, y - frame.top > 16 ? y - 4 : y + 13);
  }

  #y(ns: number, { top, bottom }: Frame): number {
    const part = Math.log(ns / this.#shortest) / Math.log(this.#longest / this.#shortest);
    return bottom - part * (bottom - top);
  }

  #firstAfter(ns: number): number {
    let [low, high] = [0, this.#points.at.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#points.at[middle] as number) < ns) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the tooltip of the point closest to a position, if one is near. */
  tellAt(surface: Surface, x: number, y: number): readonly string[] | undefined {
    const nearest = this.#nearest(surface, x, y);
    return nearest === undefined ? undefined : this.#options.tell(nearest);
  }

  #nearest(surface: Surface, x: number, y: number): number | undefined {
    const frame = this.frame(surface);
    const { at, ns } = this.#points;
    let best: number | undefined;
    let distance = 8;
    for (let point = this.#firstAfter(this.#view.from); point < at.length; point++) {
      if ((at[point] as number) > this.#view.to) break;
      const dx = xOf(at[point] as number, this.#view, frame) - x;
      if (Math.abs(dx) > distance) continue;
      const away = Math.hypot(dx, this.#y(ns[point] as number, frame) - y);
      if (away < distance) [best, distance] = [point, away];
    }
    return best;
  }
}

/** Offsets below this, in milliseconds, are drawn as 0. */
const LEAST_MS = 0.1;

/** The offset of each node's wall clock over time. The scale is linear near 0 and logarithmic beyond. */
export class SkewDiagram {
  readonly height = 150;
  readonly #data: RunData;
  readonly #view: View;
  readonly #cluster: PageCluster;
  readonly #most: number;

  constructor(data: RunData, view: View, cluster: PageCluster) {
    this.#data = data;
    this.#view = view;
    this.#cluster = cluster;
    const drift = data.endedAt / 1e6;
    const sizes = [...cluster.clocks, ...data.faults.flatMap(({ effect }) => effect?.clock ?? [])].map(
      ({ offsetMs, driftPpm }) => Math.abs(offsetMs) + (Math.abs(driftPpm) * drift) / 1e6,
    );
    this.#most = Math.max(1, ...sizes);
  }

  frame({ width, height }: Surface): Frame {
    return { left: gutter(width), right: width - 12, top: 28, bottom: height - 24 };
  }

  draw(context: CanvasRenderingContext2D, surface: Surface): void {
    const frame = this.frame(surface);
    const view = this.#view;
    const names = this.#cluster.names.slice(0, this.#cluster.clocks.length);
    drawTitle(
      context,
      frame,
      'Clock skew',
      'wall clocks ahead (above) and behind (below)',
      names.slice(0, 5).map((name, node) => [name, colorOf(node)] as const),
    );
    drawFaultBands(context, view, frame, this.#data.faults);
    drawTimeAxis(context, view, frame, true);
    const heights = [this.#most, 0, -this.#most].map((ms) => ({
      y: this.#y(ms, frame),
      label: ms === 0 ? '0' : `${ms < 0 ? '−' : '+'}${formatDuration(Math.abs(ms) * 1e6)}`,
    }));
    drawHeights(context, frame, heights);
    for (const node of names.keys()) this.#drawNode(context, frame, node);
    drawCursor(context, view, frame);
  }

  #drawNode(context: CanvasRenderingContext2D, frame: Frame, node: number): void {
    context.strokeStyle = colorOf(node);
    context.lineWidth = 1.5;
    context.beginPath();
    for (let x = frame.left; x <= frame.right; x++) {
      const y = this.#y(this.offsetAt(node, timeAt(x, this.#view, frame)), frame) + (node % 5) - 2;
      if (x === frame.left) context.moveTo(x, y);
      else context.lineTo(x, y);
    }
    context.stroke();
  }

  /** Returns the milliseconds by which a node's clock is ahead. */
  offsetAt(node: number, ns: number): number {
    return clockOffset(node, ns, this.#cluster, this.#data.faults);
  }

  #y(ms: number, { top, bottom }: Frame): number {
    const middle = (top + bottom) / 2;
    const part = Math.log1p(Math.abs(ms) / LEAST_MS) / Math.log1p(this.#most / LEAST_MS);
    return middle - Math.sign(ms) * part * ((bottom - top) / 2);
  }
}

function colorOf(node: number): string {
  const { write, read, info, fail, other } = theme();
  return [write, read, info, fail, other][node % 5] as string;
}
