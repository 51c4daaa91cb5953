// Pointer and keyboard controls for panning and zooming the timeline.

import type { PlotArea, Point } from '../base/chart.js';
import { timeArea, timeAt } from './canvas.js';
import { hasModifier } from './dom.js';
import { View } from './view.js';

/** Handlers for pointer events that are not gestures. Coordinates are CSS pixels from the panel's corner. */
export interface PointerHandlers {
  readonly hover: (x: number, y: number, time: number) => void;
  readonly leave: () => void;
  readonly click: (x: number, y: number) => void;
}

/** Maximum distance in pixels that the pointer can move during a click. Anything longer is a drag. */
export const CLICK_TOLERANCE = 4;

/** Returns the position of the pointer within an element, and the element's time area. */
export function locate(
  target: HTMLElement,
  { clientX, clientY }: MouseEvent,
): Point & { readonly area: PlotArea } {
  const { left, top, width } = target.getBoundingClientRect();
  return { x: clientX - left, y: clientY - top, area: timeArea(width) };
}

const clamp = (value: number, min: number, max: number): number => Math.min(max, Math.max(min, value));

/** Lets the user pan by dragging, and zoom by pinching, double-clicking or using the wheel. */
export function addPointerControls(
  target: HTMLElement,
  view: View,
  { hover, leave, click }: PointerHandlers,
): void {
  const pointers = new Map<number, Point>();
  let dragged = 0;
  const panBy = (pixels: number, { left, right }: PlotArea): void =>
    view.pan((pixels * view.span) / Math.max(1, right - left));

  target.addEventListener('pointerdown', (event) => {
    if (event.button !== 0) return;
    target.setPointerCapture(event.pointerId);
    pointers.set(event.pointerId, locate(target, event));
    dragged = 0;
  });
  target.addEventListener('pointermove', (event) => {
    const { x, y, area } = locate(target, event);
    const previous = pointers.get(event.pointerId);
    if (!previous) return hover(x, y, timeAt(x, view, area));
    pointers.set(event.pointerId, { x, y });
    dragged += Math.abs(x - previous.x) + Math.abs(y - previous.y);
    const pivot = [...pointers].find(([id]) => id !== event.pointerId)?.[1];
    if (pivot) {
      // A pinch keeps both fingers on the same times.
      const factor = Math.abs(previous.x - pivot.x) / Math.max(1, Math.abs(x - pivot.x));
      if (factor > 0) view.zoom(clamp(factor, 0.67, 1.5), timeAt(pivot.x, view, area));
    } else if (dragged > CLICK_TOLERANCE) {
      target.classList.add('dragging');
      panBy(previous.x - x, area);
    }
  });
  const release = (event: PointerEvent): void => {
    const wasPressed = pointers.delete(event.pointerId);
    target.classList.remove('dragging');
    const { x, y } = locate(target, event);
    if (wasPressed && event.type === 'pointerup' && dragged <= CLICK_TOLERANCE && pointers.size === 0)
      click(x, y);
  };
  target.addEventListener('pointerup', release);
  target.addEventListener('pointercancel', release);
  target.addEventListener('pointerleave', leave);

  const onWheel = (event: WheelEvent): void => {
    const { deltaX, deltaY, shiftKey } = event;
    // A plain vertical movement scrolls the page.
    if (!hasModifier(event) && !shiftKey && Math.abs(deltaX) <= Math.abs(deltaY)) return;
    event.preventDefault();
    const { x, area } = locate(target, event);
    if (hasModifier(event)) view.zoom(Math.exp(clamp(deltaY, -60, 60) * 0.006), timeAt(x, view, area));
    else panBy(deltaX || deltaY, area);
  };
  target.addEventListener('wheel', onWheel, { passive: false });
  target.addEventListener('dblclick', (event) => {
    const { x, area } = locate(target, event);
    view.centerOn(timeAt(x, view, area), view.span / 4);
  });
}

/** Lets the user pan and zoom with the keyboard while a panel has the focus. */
export function addKeyboardControls(target: HTMLElement, view: View, clearSelection: () => void): void {
  target.addEventListener('keydown', (event) => {
    const action = {
      ArrowLeft: () => view.pan(-view.span / 8),
      ArrowRight: () => view.pan(view.span / 8),
      '+': () => view.zoom(0.6),
      '=': () => view.zoom(0.6),
      '-': () => view.zoom(1 / 0.6),
      '0': () => view.showAll(),
      Escape: clearSelection,
    }[event.key];
    if (!action || hasModifier(event)) return;
    event.preventDefault();
    action();
  });
}
