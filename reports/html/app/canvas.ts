import { formatCount } from '../../../src/base/format.js';
import type { PageFault } from '../../timeline/data.js';
import type { View } from './view.js';

const names = [
  'text',
  'muted',
  'faint',
  'line',
  'hairline',
  'surface',
  'read',
  'write',
  'other',
  'ok',
  'fail',
  'info',
  'accent',
  'on-bar',
  'fault-partition',
  'fault-clock',
  'fault-kill',
  'fault-pause',
  'fault-other',
] as const;

/** Colours of the style sheet in the current colour scheme, for drawing on a canvas. */
export type Theme = Readonly<Record<(typeof names)[number], string>> & {
  /** Font family for names and numbers; `sans` is the one for sentences. */
  readonly font: string;
  readonly sans: string;
  /** Width of a character of `font` at a size of 11 pixels. */
  readonly character: number;
};

let current: Theme | undefined;

/** Returns the colours of the current colour scheme. */
export function theme(): Theme {
  if (current) return current;
  const style = getComputedStyle(document.documentElement);
  const colors = Object.fromEntries(names.map((name) => [name, style.getPropertyValue(`--${name}`).trim()]));
  const font = style.getPropertyValue('--mono').trim();
  const probe = document.createElement('canvas').getContext('2d') as CanvasRenderingContext2D;
  probe.font = `11px ${font}`;
  current = {
    ...(colors as Record<(typeof names)[number], string>),
    font,
    sans: style.getPropertyValue('--sans').trim(),
    character: probe.measureText('x').width,
  };
  return current;
}

/**
 * Calls back when the system changes between light and dark, and when the page is printed, which always uses light
 * colours.
 */
export function onThemeChange(listener: () => void): void {
  for (const query of ['(prefers-color-scheme: dark)', 'print']) {
    matchMedia(query).addEventListener('change', () => {
      current = undefined;
      listener();
    });
  }
}

const knownFaults = new Set(['partition', 'clock', 'kill', 'pause']);

/** Returns the colour of a kind of fault. */
export function faultColor(kind: string): string {
  return theme()[(knownFaults.has(kind) ? `fault-${kind}` : 'fault-other') as (typeof names)[number]];
}

/** Returns the colour of a kind of operation. */
export function operationColor(f: string | undefined): string {
  if (f === 'write') return theme().write;
  return f === 'read' || f === 'multi-read' ? theme().read : theme().other;
}

/** The area of a picture in which time runs from `left` to `right`, in CSS pixels. */
export interface Frame {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/** Returns the x coordinate of a time. */
export function xOf(ns: number, { from, span }: View, { left, right }: Frame): number {
  return left + ((ns - from) / span) * (right - left);
}

/** Returns the time at an x coordinate. */
export function timeAt(x: number, { from, span }: View, { left, right }: Frame): number {
  return from + ((x - left) / (right - left)) * span;
}

/** Returns a round step that divides a length into about `count` parts. */
export function roundStep(length: number, count: number): number {
  const rough = length / Math.max(1, count);
  const power = 10 ** Math.floor(Math.log10(rough));
  const factor = [1, 2, 5, 10].find((candidate) => candidate * power >= rough) ?? 10;
  return factor * power;
}

const units = [
  { unit: 's', ns: 1e9 },
  { unit: 'ms', ns: 1e6 },
  { unit: 'µs', ns: 1e3 },
  { unit: 'ns', ns: 1 },
] as const;

/** Returns round times along the axis with their labels; the closer the view, the finer they are. */
export function ticks(view: View, { left, right }: Frame): { readonly ns: number; readonly label: string }[] {
  const step = roundStep(view.span, (right - left) / 90);
  const { unit, ns: size } = view.to >= 1e8 ? units[0] : (units.find(({ ns }) => ns <= view.to) ?? units[3]);
  const decimals = Math.max(0, Math.min(9, Math.ceil(-Math.log10(step / size) - 1e-9)));
  const marks: { ns: number; label: string }[] = [];
  for (let ns = Math.ceil(view.from / step) * step; ns <= view.to; ns += step) {
    marks.push({ ns, label: `${(ns / size).toFixed(decimals)} ${unit}` });
  }
  return marks;
}

/** Draws vertical lines at round times, with labels below the frame where `labelled`. */
export function drawTimeAxis(
  context: CanvasRenderingContext2D,
  view: View,
  frame: Frame,
  labelled: boolean,
): void {
  const colors = theme();
  context.font = `11px ${colors.font}`;
  context.textAlign = 'center';
  for (const { ns, label } of ticks(view, frame)) {
    const x = Math.round(xOf(ns, view, frame)) + 0.5;
    context.strokeStyle = colors.hairline;
    line(context, x, frame.top, x, frame.bottom);
    if (!labelled) continue;
    context.fillStyle = colors.muted;
    const half = context.measureText(label).width / 2;
    context.fillText(label, Math.min(Math.max(x, frame.left + half), frame.right - half), frame.bottom + 15);
  }
}

/** Draws a horizontal line with a number at each of the given heights. */
export function drawHeights(
  context: CanvasRenderingContext2D,
  { left, right }: Frame,
  marks: readonly { readonly y: number; readonly label: string }[],
): void {
  const colors = theme();
  context.font = `11px ${colors.font}`;
  context.textAlign = 'right';
  for (const { y, label } of marks) {
    context.strokeStyle = colors.hairline;
    line(context, left, Math.round(y) + 0.5, right, Math.round(y) + 0.5);
    context.fillStyle = colors.muted;
    context.fillText(label, left - 8, y + 4);
  }
}

/** Draws the faults as tinted bands over a frame. */
export function drawFaultBands(
  context: CanvasRenderingContext2D,
  view: View,
  frame: Frame,
  faults: readonly PageFault[],
): void {
  context.save();
  for (const { kind, from, to } of faults) {
    const end = to ?? view.end;
    if (end < view.from || from > view.to) continue;
    const [x, right] = clip(xOf(from, view, frame), xOf(end, view, frame), frame);
    context.globalAlpha = 0.09;
    context.fillStyle = faultColor(kind);
    context.fillRect(x, frame.top, Math.max(1, right - x), frame.bottom - frame.top);
  }
  context.restore();
}

/** Draws a vertical line at the pointer's time, which all pictures share. */
export function drawCursor(context: CanvasRenderingContext2D, view: View, frame: Frame): void {
  if (view.cursor === undefined || view.cursor < view.from || view.cursor > view.to) return;
  const x = Math.round(xOf(view.cursor, view, frame)) + 0.5;
  context.strokeStyle = theme().faint;
  line(context, x, frame.top, x, frame.bottom);
}

/** Draws a vertical line at each time from which on the failure was likely, with words below the first. */
export function drawTurns(
  context: CanvasRenderingContext2D,
  view: View,
  frame: Frame,
  turns: readonly number[],
): void {
  const colors = theme();
  for (const [number, at] of turns.entries()) {
    if (at < view.from || at > view.to) continue;
    const x = Math.round(xOf(at, view, frame));
    context.fillStyle = colors.fail;
    context.fillRect(x, frame.top, 2, frame.bottom - frame.top);
    if (number > 0) continue;
    context.font = `600 11px ${colors.sans}`;
    const words = 'likely from here on';
    const width = context.measureText(words).width + 10;
    const left = x + width > frame.right ? x + 2 - width : x;
    context.fillRect(left, frame.bottom, width, 18);
    context.fillStyle = colors['on-bar'];
    context.textAlign = 'left';
    context.fillText(words, left + 5, frame.bottom + 13);
  }
}

/** Limits two x coordinates to the frame. */
export function clip(left: number, right: number, frame: Frame): readonly [left: number, right: number] {
  return [Math.max(frame.left, left), Math.min(frame.right, right)];
}

/** Draws a thin line. */
export function line(
  context: CanvasRenderingContext2D,
  x1: number,
  y1: number,
  x2: number,
  y2: number,
): void {
  context.lineWidth = 1;
  context.beginPath();
  context.moveTo(x1, y1);
  context.lineTo(x2, y2);
  context.stroke();
}

/** Draws a picture's title above its frame, with a legend for its colours. */
export function drawTitle(
  context: CanvasRenderingContext2D,
  { left, right }: Frame,
  title: string,
  unit: string,
  legend?: readonly (readonly [name: string, color: string])[],
): void {
  const colors = theme();
  let x = left;
  const write = (text: string, color: string, weight = 400): void => {
    context.font = `${weight} 12px ${colors.sans}`;
    context.fillStyle = color;
    context.fillText(text, x, 14);
    x += context.measureText(text).width;
  };
  context.textAlign = 'left';
  write(title, colors.text, 600);
  x += 8;
  if (right - left > 460) write(unit, colors.muted);
  const outcomes = legend ?? [
    ['ok', colors.ok],
    ['failed', colors.fail],
    ['unknown', colors.info],
  ];
  const room = outcomes.reduce((sum, [name]) => sum + 27 + context.measureText(name).width, 0);
  x = Math.max(x + 8, right - room + 14);
  for (const [outcome, color] of outcomes) {
    context.fillStyle = color;
    context.fillRect(x, 6, 8, 8);
    x += 13;
    write(outcome, colors.muted);
    x += 14;
  }
}

/** Shortens a number where `12,000` does not fit: `12k`. */
export function shortCount(count: number): string {
  return count >= 10_000
    ? `${formatCount(Math.round(count / 1000))}k`
    : formatCount(Math.round(count * 10) / 10);
}

/** Returns the width for the names of rows, which is smaller on a narrow screen. */
export function gutter(width: number): number {
  return width < 560 ? 66 : 86;
}

/**
 * Draws thousands of small rectangles as one image. A canvas takes milliseconds for so many, while writing numbers into
 * an array takes hardly any time. Later rectangles hide earlier ones, and nothing is drawn outside the frame.
 */
export class Pixels {
  readonly #canvas = document.createElement('canvas');
  readonly #context = this.#canvas.getContext('2d') as CanvasRenderingContext2D;
  #image = new ImageData(1, 1);
  #colors = new Uint32Array(this.#image.data.buffer);
  /** Left edge of the frame in device pixels. */
  #left = 0;
  #top = 0;
  #ratio = 1;

  /** Begins an image of a frame. */
  begin({ left, right, top, bottom }: Frame, ratio = window.devicePixelRatio || 1): void {
    this.#ratio = ratio;
    this.#left = Math.round(left * ratio);
    this.#top = Math.round(top * ratio);
    const width = Math.max(1, Math.round(right * ratio) - this.#left);
    const height = Math.max(1, Math.round(bottom * ratio) - this.#top);
    if (this.#image.width === width && this.#image.height === height) this.#colors.fill(0);
    else {
      this.#canvas.width = width;
      this.#canvas.height = height;
      this.#image = new ImageData(width, height);
      this.#colors = new Uint32Array(this.#image.data.buffer);
    }
  }

  /**
   * Fills a rectangle, given in CSS pixels of the picture. It is rounded to whole device pixels, at least one.
   * @param colour a value of `pixelColour`
   */
  fill(x: number, y: number, width: number, height: number, color: number): void {
    const { width: wide, height: high } = this.#image;
    const ratio = this.#ratio;
    const x1 = Math.round(x * ratio) - this.#left;
    const y1 = Math.round(y * ratio) - this.#top;
    const from = Math.max(0, x1);
    const to = Math.min(wide, Math.max(x1 + 1, Math.round((x + width) * ratio) - this.#left));
    const down = Math.min(high, Math.max(y1 + 1, Math.round((y + height) * ratio) - this.#top));
    const colors = this.#colors;
    for (let row = Math.max(0, y1); row < down; row++)
      for (let i = row * wide + from; i < row * wide + to; i++) colors[i] = color;
  }

  /** Fills a small square around a point. */
  dot(x: number, y: number, size: number, color: number): void {
    this.fill(x - size / 2, y - size / 2, size, size, color);
  }

  /** Returns whether the pixel at a point already has a colour. */
  has(x: number, y: number, color: number): boolean {
    const at = Math.round(x * this.#ratio) - this.#left;
    const row = Math.round(y * this.#ratio) - this.#top;
    return this.#colors[row * this.#image.width + at] === color;
  }

  /** Draws the image over the picture. */
  paint(context: CanvasRenderingContext2D): void {
    this.#context.putImageData(this.#image, 0, 0);
    context.save();
    context.setTransform(1, 0, 0, 1, 0, 0);
    context.drawImage(this.#canvas, this.#left, this.#top);
    context.restore();
  }
}

/** Converts a colour of the style sheet, such as `#4f56d3`, to the four bytes of a pixel. */
export function pixelColor(css: string, alpha = 1): number {
  let color = opaque.get(css);
  if (color === undefined) {
    const hex = Number.parseInt(css.slice(1), 16);
    color = ((hex >> 16) & 0xff) | (hex & 0xff00) | ((hex & 0xff) << 16);
    opaque.set(css, color);
  }
  return ((Math.round(alpha * 255) << 24) | color) >>> 0;
}

const opaque = new Map<string, number>();
