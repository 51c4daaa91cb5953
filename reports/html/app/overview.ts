import { faultColor, type Frame, gutter, theme } from './canvas.js';
import type { RunData } from './run-data.js';
import type { Surface } from './stage.js';
import type { View } from './view.js';

/** The whole run in one picture, with a window over the range that the other pictures show. */
export class OverviewDiagram {
  readonly height = 46;
  readonly #data: RunData;
  readonly #view: View;
  /** Invocation times of the operations that belong to an anomaly. */
  readonly #marks: number[] = [];
  #counts = new Float64Array(0);

  constructor(data: RunData, view: View) {
    this.#data = data;
    this.#view = view;
    for (let i = 0; i < data.count; i++) if (data.marked[i]) this.#marks.push(data.start[i] as number);
  }

  frame({ width, height }: Surface): Frame {
    return { left: gutter(width), right: width - 12, top: 4, bottom: height - 4 };
  }

  /** Returns the x coordinate of a time. */
  x(ns: number, { left, right }: Frame): number {
    return left + (ns / this.#view.end) * (right - left);
  }

  /** Returns the time at an x coordinate. */
  timeAt(x: number, { left, right }: Frame): number {
    return ((x - left) / (right - left)) * this.#view.end;
  }

  draw(context: CanvasRenderingContext2D, surface: Surface): void {
    const frame = this.frame(surface);
    const { left, right, top, bottom } = frame;
    const colors = theme();
    context.fillStyle = colors.hairline;
    context.fillRect(left, top, right - left, bottom - top);
    for (const { kind, from, to } of this.#data.faults) {
      const x = this.x(from, frame);
      context.globalAlpha = 0.2;
      context.fillStyle = faultColor(kind);
      context.fillRect(x, top, Math.max(1, this.x(to ?? this.#view.end, frame) - x), bottom - top);
    }
    context.globalAlpha = 1;
    this.#drawDensity(context, frame);
    this.#drawMarks(context, frame);
    context.fillStyle = colors.fail;
    for (const at of this.#data.turns) context.fillRect(Math.round(this.x(at, frame)), top, 2, bottom - top);
    const [from, to] = [this.x(this.#view.from, frame), this.x(this.#view.to, frame)];
    context.globalAlpha = 0.72;
    context.fillStyle = colors.surface;
    context.fillRect(left, top, from - left, bottom - top);
    context.fillRect(to, top, right - to, bottom - top);
    context.globalAlpha = 1;
    context.strokeStyle = colors.accent;
    context.lineWidth = 1.5;
    context.strokeRect(from + 0.75, top, Math.max(2, to - from - 1.5), bottom - top);
  }

  #drawDensity(context: CanvasRenderingContext2D, { left, right, top, bottom }: Frame): void {
    const buckets = Math.max(1, Math.floor((right - left) / 3));
    const counts = this.#countsOf(buckets);
    const most = counts.reduce((a, b) => Math.max(a, b), 1);
    context.fillStyle = theme().faint;
    for (const [index, count] of counts.entries()) {
      const height = Math.sqrt(count / most) * (bottom - top - 8);
      context.fillRect(left + (index * (right - left)) / buckets, bottom - height, 2, height);
    }
  }

  /** Counts the operations that began in each part of the run. The result is kept until the width changes. */
  #countsOf(buckets: number): Float64Array {
    if (this.#counts.length === buckets) return this.#counts;
    this.#counts = new Float64Array(buckets);
    for (let i = 0; i < this.#data.count; i++) {
      const part = (this.#data.start[i] as number) / this.#view.end;
      const bucket = Math.min(buckets - 1, Math.floor(part * buckets));
      this.#counts[bucket] = (this.#counts[bucket] as number) + 1;
    }
    return this.#counts;
  }

  #drawMarks(context: CanvasRenderingContext2D, frame: Frame): void {
    context.fillStyle = theme().fail;
    let last = -Infinity;
    for (const start of this.#marks) {
      const x = Math.round(this.x(start, frame));
      if (x === last) continue;
      last = x;
      context.fillRect(x, frame.top, 1, 5);
    }
  }
}

const CLICK_PIXELS = 4;

/** Dragging inside the window moves it, dragging elsewhere draws a new one, and a click centres it. */
export function addOverviewGestures(surface: Surface, view: View, diagram: OverviewDiagram): void {
  const { canvas } = surface;
  let grip:
    | {
        readonly ns: number;
        readonly x: number;
        readonly from: number;
        readonly to: number;
        readonly moves: boolean;
      }
    | undefined;
  const xOf = (event: PointerEvent): number => event.clientX - canvas.getBoundingClientRect().left;
  const timeOf = (event: PointerEvent): number => diagram.timeAt(xOf(event), diagram.frame(surface));

  canvas.addEventListener('pointerdown', (event) => {
    canvas.setPointerCapture(event.pointerId);
    const ns = timeOf(event);
    const moves = ns >= view.from && ns <= view.to && view.span < view.end * 0.98;
    grip = { ns, x: xOf(event), from: view.from, to: view.to, moves };
  });
  canvas.addEventListener('pointermove', (event) => {
    if (!grip || Math.abs(xOf(event) - grip.x) <= CLICK_PIXELS) return;
    const ns = timeOf(event);
    if (grip.moves) view.show(grip.from + ns - grip.ns, grip.to + ns - grip.ns);
    else view.show(Math.min(grip.ns, ns), Math.max(grip.ns, ns));
  });
  canvas.addEventListener('pointerup', (event) => {
    if (grip && Math.abs(xOf(event) - grip.x) <= CLICK_PIXELS && !grip.moves && view.span < view.end) {
      view.glide(grip.ns - view.span / 2, grip.ns + view.span / 2);
    }
    grip = undefined;
  });
  canvas.addEventListener('pointercancel', () => {
    grip = undefined;
  });
  canvas.addEventListener('dblclick', () => view.glide(0, view.end));
}
