// Static SVG charts, which need no script. The timeline's interactive plots are in html/app/plots.ts.

import { type Attributes, type Content, Markup, round, tag } from './markup.js';

/** The plot area of a chart, in the coordinates of its view box. */
export interface PlotArea {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/** A point in the coordinates of an SVG element. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Formats points for a path, a polyline or a polygon. */
export const formatPoints = (...points: readonly Point[]): string =>
  points.map(({ x, y }) => `${round(x)},${round(y)}`).join(' ');

/** Renders the tooltip of an SVG element. */
export const tooltip = (text: string): Markup => tag('title', {}, text);

/** Renders a text label. */
export const svgText = (text: Content, { x, y }: Point, className?: string): Markup =>
  tag('text', { class: className, x, y }, text);

/** Renders a horizontal line across a plot area. */
export const horizontalLine = (
  { left, right }: Pick<PlotArea, 'left' | 'right'>,
  y: number,
  className?: string,
): Markup => tag('line', { class: className, x1: left, x2: right, y1: y, y2: y });

/** Renders a chart that scales to the width of its container. */
export function chart(label: string, width: number, height: number, ...content: Content[]): Markup {
  return tag('svg', { viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': label }, content);
}

/** Renders a diagram at its natural size. */
export function fixedSvg(
  width: number,
  height: number,
  attributes: Attributes,
  ...content: Content[]
): Markup {
  return tag('svg', { ...attributes, viewBox: `0 0 ${round(width)} ${height}`, width, height }, content);
}
