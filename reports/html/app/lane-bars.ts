import { clip, type Frame, operationColor, pixelColor, Pixels, theme, xOf } from './canvas.js';
import { firstEndingAfter, isChosen, type RunData } from './run-data.js';
import type { Rows } from './selection.js';
import type { View } from './view.js';

const DIM = 0.13;
/** Minimum width in pixels of a bar with a label, or with the marks of an unfinished operation. */
const LABELLED = 26;
const HATCHED = 6;

/**
 * Draws the bars of the timeline. The time that it takes depends on the size of the screen, hardly on the length of the
 * run.
 */
export class LaneBars {
  readonly #data: RunData;
  readonly #view: View;
  readonly #pixels = new Pixels();
  /** Bars that need more than a filled rectangle, and the y coordinates of their rows. */
  #special: { readonly at: number; readonly y: number }[] = [];
  #row = 0;

  constructor(data: RunData, view: View) {
    this.#data = data;
    this.#view = view;
  }

  /**
   * Draws all bars.
   * @param row height of a row in CSS pixels
   */
  draw(context: CanvasRenderingContext2D, frame: Frame, { byLane, notableByLane }: Rows, row: number): void {
    this.#row = row;
    this.#special = [];
    this.#pixels.begin(frame);
    for (const [lane, positions] of byLane.entries()) {
      const y = frame.top + lane * row;
      if (this.#hasFilter) this.#drawRow(frame, y, positions, { lit: false });
      this.#drawRow(frame, y, positions, this.#hasFilter ? { lit: true } : {});
      // Drawn last, so that failed operations are not hidden by successful ones in the same pixel.
      this.#drawRow(frame, y, notableByLane[lane] as Int32Array, { notable: true });
    }
    this.#pixels.paint(context);
    for (const { at, y } of this.#special) this.#drawSpecial(context, frame, y, at);
    for (const [lane, positions] of notableByLane.entries())
      this.#drawMarks(context, frame, frame.top + lane * row, positions);
  }

  /** Draws one row. Of several operations in the same pixel only the first is drawn. */
  #drawRow(
    frame: Frame,
    y: number,
    positions: Int32Array,
    { notable = false, lit }: { readonly notable?: boolean; readonly lit?: boolean },
  ): void {
    const data = this.#data;
    const view = this.#view;
    const pixel = view.span / (frame.right - frame.left);
    let drawnTo = -Infinity;
    for (let next = firstEndingAfter(positions, data, view.from); next < positions.length;) {
      const index = positions[next] as number;
      const start = data.start[index] as number;
      if (start > view.to) break;
      const end = data.end[index] as number;
      if (end <= drawnTo) {
        next = Math.max(next + 1, firstEndingAfter(positions, data, drawnTo, next));
        continue;
      }
      next++;
      // Operations that did not end with ok are drawn in a pass of their own.
      if (!notable && data.type[index] !== 0) continue;
      if (lit !== undefined && this.#isLit(index) !== lit) continue;
      this.#drawBar(frame, y, index);
      if (end - start < pixel) drawnTo = start + pixel;
    }
  }

  #drawBar(frame: Frame, y: number, index: number): void {
    const { x, width, top, height } = this.#box(frame, y, index);
    const unfinished = this.#data.type[index] !== 0 && width >= HATCHED;
    if (!unfinished) {
      const alpha = this.#isLit(index) ? 1 : DIM;
      this.#pixels.fill(x, top, width, height, pixelColor(this.#color(index), alpha));
    }
    if (unfinished || (width > LABELLED && height >= 11) || this.#isPointedOut(index))
      this.#special.push({ at: index, y });
  }

  #drawSpecial(context: CanvasRenderingContext2D, frame: Frame, y: number, index: number): void {
    const type = this.#data.type[index];
    const { x, width, top, height } = this.#box(frame, y, index);
    context.globalAlpha = this.#isLit(index) ? 1 : DIM;
    if (type !== 0 && width >= HATCHED) {
      context.fillStyle = this.#color(index);
      drawUnfinished(context, this.#color(index), x, top, width, height, type === 2);
    }
    if (width > LABELLED && height >= 11) this.#drawLabel(context, index, x, top, width, height);
    context.globalAlpha = 1;
    if (!this.#isPointedOut(index)) return;
    const colors = theme();
    const chosen = index === this.#view.selected || this.#view.spotlight.has(index);
    context.strokeStyle = chosen ? colors.accent : colors.text;
    context.lineWidth = chosen ? 2 : 1;
    context.strokeRect(x - 1, top - 1, width + 2, height + 2);
  }

  /** Returns the position of an operation's bar, in CSS pixels. */
  #box(frame: Frame, y: number, index: number) {
    const { start, end } = this.#data;
    const view = this.#view;
    const [x, right] = clip(
      xOf(start[index] as number, view, frame),
      xOf(end[index] as number, view, frame),
      frame,
    );
    const gap = this.#row >= 14 ? 3 : 1;
    return { x, width: Math.max(1.5, right - x), top: y + gap, height: this.#row - 2 * gap };
  }

  #color(index: number): string {
    const { type, kinds, f } = this.#data;
    if (type[index] === 1) return theme().fail;
    return type[index] === 2 ? theme().info : operationColor(kinds[f[index] as number]);
  }

  #isPointedOut(at: number): boolean {
    const { selected, hovered, spotlight } = this.#view;
    return at === selected || at === hovered || spotlight.has(at);
  }

  /** Draws a mark below each operation of an anomaly, or one mark for several that are close together. */
  #drawMarks(context: CanvasRenderingContext2D, frame: Frame, y: number, positions: Int32Array): void {
    const data = this.#data;
    const view = this.#view;
    let last = -Infinity;
    for (let next = firstEndingAfter(positions, data, view.from); next < positions.length; next++) {
      const index = positions[next] as number;
      const start = data.start[index] as number;
      if (start > view.to) break;
      const x = Math.max(frame.left, xOf(start, view, frame));
      if (!data.marked[index] || x - last < 8) continue;
      last = x;
      context.globalAlpha = this.#isLit(index) ? 1 : DIM;
      drawMark(context, x, y + this.#row);
      context.globalAlpha = 1;
    }
  }

  #drawLabel(
    context: CanvasRenderingContext2D,
    index: number,
    x: number,
    top: number,
    width: number,
    height: number,
  ): void {
    const data = this.#data;
    const what = data.what(index);
    const short = what.replace(/^(read|write|holds) /, '');
    const text = fit(what, width - 8) ?? fit(short, width - 6);
    if (!text) return;
    context.font = `11px ${theme().font}`;
    context.textAlign = 'left';
    context.fillStyle = data.type[index] === 0 ? theme()['on-bar'] : theme().text;
    context.fillText(text, x + 4, top + height / 2 + 4);
  }

  get #hasFilter(): boolean {
    const { spotlight, key, found } = this.#view;
    return spotlight.size > 0 || key !== undefined || found !== undefined;
  }

  #isLit(at: number): boolean {
    const { spotlight } = this.#view;
    if (spotlight.size > 0) return spotlight.has(at);
    return isChosen(this.#data, at, this.#view);
  }
}

/** Draws a failed operation as an outline, and one of unknown outcome hatched and without its right edge. */
export function drawUnfinished(
  context: CanvasRenderingContext2D,
  color: string,
  x: number,
  top: number,
  width: number,
  height: number,
  unknown: boolean,
): void {
  const alpha = context.globalAlpha;
  context.globalAlpha = alpha * 0.22;
  context.fillRect(x, top, width, height);
  context.globalAlpha = alpha;
  context.strokeStyle = color;
  context.lineWidth = 1.25;
  context.beginPath();
  context.moveTo(x + width, top + 0.5);
  context.lineTo(x + 0.5, top + 0.5);
  context.lineTo(x + 0.5, top + height - 0.5);
  context.lineTo(x + width, top + height - 0.5);
  if (!unknown) context.closePath();
  context.stroke();
}

/** Draws the mark of an operation that belongs to an anomaly. */
export function drawMark(context: CanvasRenderingContext2D, x: number, y: number): void {
  context.fillStyle = theme().fail;
  context.beginPath();
  context.moveTo(x + 1, y - 5);
  context.lineTo(x + 4.5, y + 0.5);
  context.lineTo(x - 2.5, y + 0.5);
  context.fill();
}

/** Writes a row's name, shortened to the space beside the row. */
export function label(
  context: CanvasRenderingContext2D,
  text: string,
  x: number,
  y: number,
  color: string,
): void {
  context.font = `11px ${theme().font}`;
  context.textAlign = 'right';
  context.fillStyle = color;
  context.fillText(fit(text, x - 2) ?? '', x, y);
}

/** Shortens a text to a width; returns undefined when hardly anything of it would be left. */
export function fit(text: string, width: number): string | undefined {
  const room = Math.floor(width / theme().character);
  if (text.length <= room) return text;
  return room >= 6 ? `${text.slice(0, room - 1)}…` : undefined;
}
