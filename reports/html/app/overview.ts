// A minimap of the whole run, with a frame around the interval that the other panels show.

import { lowerBound } from '../../../src/base/binary-search.js';
import type { PlotArea } from '../base/chart.js';
import {
  type Context,
  drawFaultWindows,
  fillRect,
  themed,
  timeArea,
  timeAt,
  verticalLine,
  xOf,
} from './canvas.js';
import { element } from './dom.js';
import { CLICK_TOLERANCE, locate } from './gestures.js';
import type { RunData } from './run-data.js';
import { type Panel, prepareCanvas } from './stage.js';
import { type TimeWindow, View } from './view.js';

const HEIGHT = 46;
const BUCKET_WIDTH = 3;

/** Creates the minimap. It shows faults, the density of operations, and the operations of anomalies. */
export function overviewPanel(data: RunData, view: View): Panel {
  const canvas = element('canvas');
  canvas.style.height = `${HEIGHT}px`;
  const run: TimeWindow = { from: 0, span: view.end };
  const anomalyTimes = data.start.filter((_, position) => data.marked[position]);
  addBrushing(canvas, view, run);

  const draw = (width: number): void => {
    const context = prepareCanvas(canvas, width, HEIGHT);
    const area = timeArea(width, 4, HEIGHT - 4);
    const { left, right, top, bottom } = area;
    const height = bottom - top;
    fillRect(context, 'hairline', left, top, right - left, height);
    drawFaultWindows(context, run, area, data.faults, 0.2);
    drawDensity(context, area, data, run);
    for (const time of anomalyTimes) fillRect(context, 'fail', Math.round(xOf(time, run, area)), top, 1, 5);
    for (const time of data.turningPoints) verticalLine(context, 'fail', xOf(time, run, area), area, 2);
    const [from, to] = [xOf(view.from, run, area), xOf(view.to, run, area)];
    fillRect(context, 'surface', left, top, from - left, height, 0.72);
    fillRect(context, 'surface', to, top, right - to, height, 0.72);
    context.strokeStyle = themed('accent');
    context.lineWidth = 1.5;
    context.strokeRect(from + 0.75, top, Math.max(2, to - from - 1.5), height);
  };
  return {
    element: canvas,
    label: 'Overview of the whole run. Drag to select the interval that is shown below.',
    draw,
  };
}

function drawDensity(context: Context, area: PlotArea, { start }: RunData, run: TimeWindow): void {
  const { left, right, top, bottom } = area;
  const invokedBefore = (bucket: number): number =>
    lowerBound(start, timeAt(left + bucket * BUCKET_WIDTH, run, area));
  const length = Math.floor((right - left) / BUCKET_WIDTH);
  const counts = Array.from({ length }, (_, bucket) => invokedBefore(bucket + 1) - invokedBefore(bucket));
  const max = Math.max(1, ...counts);
  for (const [bucket, count] of counts.entries()) {
    const height = Math.sqrt(count / max) * (bottom - top - 8);
    fillRect(context, 'faint', left + bucket * BUCKET_WIDTH, bottom - height, BUCKET_WIDTH - 1, height);
  }
}

/** Dragging inside the frame moves it, dragging elsewhere selects a new interval, and a click centers the view. */
function addBrushing(canvas: HTMLElement, view: View, run: TimeWindow): void {
  let drag: { x: number; time: number; from: number; to: number; isMove: boolean } | undefined;
  const pointer = (event: MouseEvent) => {
    const { x, area } = locate(canvas, event);
    return { x, time: timeAt(x, run, area), hasMoved: Math.abs(x - (drag?.x ?? x)) > CLICK_TOLERANCE };
  };
  canvas.addEventListener('pointerdown', (event) => {
    canvas.setPointerCapture(event.pointerId);
    const { x, time } = pointer(event);
    drag = {
      x,
      time,
      from: view.from,
      to: view.to,
      isMove: view.contains(time) && view.span < view.end * 0.98,
    };
  });
  canvas.addEventListener('pointermove', (event) => {
    const { time, hasMoved } = pointer(event);
    if (!drag || !hasMoved) return;
    if (drag.isMove) view.show(drag.from + time - drag.time, drag.to + time - drag.time);
    else view.show(Math.min(drag.time, time), Math.max(drag.time, time));
  });
  canvas.addEventListener('pointerup', (event) => {
    if (drag && !pointer(event).hasMoved && !drag.isMove) view.centerOn(drag.time);
    drag = undefined;
  });
  canvas.addEventListener('pointercancel', () => (drag = undefined));
  canvas.addEventListener('dblclick', () => view.showAll());
}
