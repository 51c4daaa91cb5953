// Draws the operations of the timeline as bars. Of the operations that fall into one pixel, only the first is drawn, so the
// cost depends on the size of the screen and hardly at all on the length of the run.

import { OUTCOMES } from '../../timeline/data.js';
import type { PlotArea } from '../base/chart.js';
import { operationClass } from '../base/colors.js';
import {
  type Context,
  drawLabel,
  extentOf,
  fillRect,
  fitText,
  Raster,
  rasterColor,
  themed,
  timeArea,
  xOf,
} from './canvas.js';
import { firstEndingAfter, matchesFilter, type Rows, type RunData } from './run-data.js';
import { View } from './view.js';

/** Opacity of operations that do not match the filter. */
const DIMMED = 0.13;
/** Minimum width in pixels for a bar to get a label, or the outline of an unsuccessful operation. */
const MIN_LABEL_WIDTH = 26;
const MIN_OUTLINE_WIDTH = 6;
const MIN_LABEL_HEIGHT = 11;

interface Bar {
  readonly position: number;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** Draws the bars of all rows. */
export class LaneBars {
  readonly #data: RunData;
  readonly #view: View;
  readonly #raster = new Raster();
  /** Bars of the current frame that need more than a filled rectangle. */
  #decorated: Bar[] = [];
  #area = timeArea(0);
  #rowHeight = 0;

  constructor(data: RunData, view: View) {
    this.#data = data;
    this.#view = view;
  }

  draw(context: Context, area: PlotArea, { byLane, notableByLane }: Rows, rowHeight: number): void {
    const { spotlight, key, matches } = this.#view;
    const isOk = (position: number): boolean => this.#data.type[position] === 0;
    const isFiltered = spotlight.size > 0 || key !== undefined || matches !== undefined;
    this.#area = area;
    this.#rowHeight = rowHeight;
    this.#decorated = [];
    this.#raster.begin(area);
    for (const [lane, row] of byLane.entries()) {
      // Later passes cover earlier ones within a pixel: dimmed, then highlighted, then failed and anomalous operations.
      if (isFiltered)
        this.#drawRow(lane, row, (position) => isOk(position) && !this.#isHighlighted(position));
      this.#drawRow(lane, row, (position) => isOk(position) && this.#isHighlighted(position));
      this.#drawRow(lane, notableByLane[lane] ?? [], () => true);
    }
    this.#raster.paint(context);
    for (const bar of this.#decorated) this.#decorate(context, bar);
    for (const [lane, row] of notableByLane.entries()) this.#drawAnomalyMarks(context, lane, row);
  }

  #drawRow(lane: number, row: readonly number[], includes: (position: number) => boolean): void {
    const data = this.#data;
    const view = this.#view;
    const pixel = view.span / (this.#area.right - this.#area.left);
    let next = firstEndingAfter(row, data, view.from);
    while (next < row.length) {
      const position = row[next++] as number;
      const start = data.start[position] as number;
      if (start > view.to) break;
      if (!includes(position)) continue;
      this.#drawBar(lane, position);
      if ((data.end[position] as number) - start < pixel)
        next = firstEndingAfter(row, data, start + pixel, next);
    }
  }

  #drawBar(lane: number, position: number): void {
    const { start, end } = this.#data;
    const extent = extentOf(start[position] as number, end[position] as number, this.#view, this.#area);
    const gap = this.#rowHeight >= 14 ? 3 : 1;
    const y = this.#area.top + lane * this.#rowHeight + gap;
    const bar = {
      position,
      x: extent.x,
      y,
      width: Math.max(1.5, extent.width),
      height: this.#rowHeight - 2 * gap,
    };
    const isOutlined = this.#isOutlined(bar);
    if (!isOutlined)
      this.#raster.fill(
        bar.x,
        y,
        bar.width,
        bar.height,
        rasterColor(this.#color(position), this.#opacity(position)),
      );
    if (isOutlined || hasLabel(bar) || this.#isSelected(position) || position === this.#view.hovered)
      this.#decorated.push(bar);
  }

  #decorate(context: Context, bar: Bar): void {
    const { position, x, y, width, height } = bar;
    const opacity = this.#opacity(position);
    if (this.#isOutlined(bar)) {
      fillRect(context, this.#color(position), x, y, width, height, opacity * 0.22);
      // The outline of an operation with an unknown outcome is open on the right.
      const close = OUTCOMES[this.#data.type[position] as number] === 'fail' ? 'z' : '';
      context.globalAlpha = opacity;
      context.strokeStyle = themed(this.#color(position));
      context.lineWidth = 1.25;
      context.stroke(new Path2D(`M${x + width},${y + 0.5} H${x + 0.5} v${height - 1} H${x + width}${close}`));
    }
    if (hasLabel(bar)) {
      const summary = this.#data.summary(position);
      const text =
        fitText(context, summary, width - 8) ||
        fitText(context, summary.replace(/^\w+ (?=\S*=)/, ''), width - 6);
      context.globalAlpha = opacity;
      drawLabel(
        context,
        text,
        x + 4,
        y + height / 2 + 4,
        this.#data.type[position] === 0 ? 'on-bar' : 'text',
      );
    }
    context.globalAlpha = 1;
    const isSelected = this.#isSelected(position);
    if (!isSelected && position !== this.#view.hovered) return;
    context.strokeStyle = themed(isSelected ? 'accent' : 'text');
    context.lineWidth = isSelected ? 2 : 1;
    context.strokeRect(x - 1, y - 1, width + 2, height + 2);
  }

  /** Draws a triangle below each operation of an anomaly, or one for several that are close together. */
  #drawAnomalyMarks(context: Context, lane: number, row: readonly number[]): void {
    const y = this.#area.top + (lane + 1) * this.#rowHeight;
    let previous = -Infinity;
    context.fillStyle = themed('fail');
    for (let next = firstEndingAfter(row, this.#data, this.#view.from); next < row.length; next++) {
      const position = row[next] as number;
      const x = Math.max(this.#area.left, xOf(this.#data.start[position] as number, this.#view, this.#area));
      if (x > this.#area.right) break;
      if (!this.#data.marked[position] || x - previous < 8) continue;
      previous = x;
      context.globalAlpha = this.#opacity(position);
      context.fill(new Path2D(`M${x + 1},${y - 5} l3.5,5.5 h-7`));
    }
    context.globalAlpha = 1;
  }

  #color(position: number): string {
    const { type, kinds, f } = this.#data;
    return operationClass({
      f: kinds[f[position] as number] ?? '',
      type: OUTCOMES[type[position] as number] ?? 'ok',
    });
  }

  #opacity(position: number): number {
    return this.#isHighlighted(position) ? 1 : DIMMED;
  }

  #isOutlined({ position, width }: Bar): boolean {
    return this.#data.type[position] !== 0 && width >= MIN_OUTLINE_WIDTH;
  }

  #isSelected(position: number): boolean {
    return position === this.#view.selected || this.#view.spotlight.has(position);
  }

  #isHighlighted(position: number): boolean {
    const { spotlight } = this.#view;
    return spotlight.size > 0 ? spotlight.has(position) : matchesFilter(this.#data, position, this.#view);
  }
}

const hasLabel = ({ width, height }: Bar): boolean => width > MIN_LABEL_WIDTH && height >= MIN_LABEL_HEIGHT;
