// Stacks the panels of the timeline, draws those that are near the viewport, and routes pointer events to them.

import { type Context, fillRect } from './canvas.js';
import { element } from './dom.js';
import { addKeyboardControls, addPointerControls } from './gestures.js';
import type { RunData } from './run-data.js';
import { operationLines } from './selection.js';
import { View } from './view.js';

/** Something that is drawn along the shared time axis. Coordinates are CSS pixels from its top left corner. */
export interface Panel {
  readonly element: HTMLElement;
  /** Description for screen readers. */
  readonly label: string;
  draw(width: number): void;
  /** Returns the position of the operation at a point. */
  operationAt?(x: number, y: number): number | undefined;
  /** Returns the tooltip for anything else at a point. Its first line is the title. */
  tooltipAt?(x: number, y: number): readonly string[] | undefined;
}

interface Slot {
  readonly panel: Panel;
  /** Cached, because reading it from the element would force a layout in every frame. */
  width: number;
  isNearViewport: boolean;
  isStale: boolean;
}

/** Time after loading during which off-screen panels are not drawn, so that the page responds immediately. */
const STARTUP_MS = 500;

/** Sizes a canvas for the screen's pixel density, clears it, and returns its context in CSS pixels. */
export function prepareCanvas(canvas: HTMLCanvasElement, width: number, height: number): Context {
  const size = { width: Math.round(width * devicePixelRatio), height: Math.round(height * devicePixelRatio) };
  if (canvas.width !== size.width || canvas.height !== size.height) Object.assign(canvas, size);
  // An opaque canvas is faster, because it is not blended with the page.
  const context = canvas.getContext('2d', { alpha: false }) as Context;
  context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
  fillRect(context, 'surface', 0, 0, width, height);
  return context;
}

/** The panels of a timeline. */
export class Stage {
  readonly #data: RunData;
  readonly #view: View;
  readonly #select: (position: number | undefined) => void;
  readonly #tooltip = document.body.appendChild(
    element('div', { className: 'tooltip', hidden: true, role: 'status' }),
  );
  readonly #slots: Slot[] = [];
  readonly #firstObservations: Promise<void>[] = [];

  /** @param select called with the operation that was clicked, or with undefined to clear the selection */
  constructor(data: RunData, view: View, select: (position: number | undefined) => void) {
    this.#data = data;
    this.#view = view;
    this.#select = select;
  }

  /** Adds a panel that handles the pointer itself, and returns its element. */
  addPassive(panel: Panel): HTMLElement {
    const slot = { panel, width: 0, isNearViewport: false, isStale: true };
    this.#slots.push(slot);
    Object.assign(panel.element, { role: 'img', ariaLabel: panel.label, tabIndex: 0 }).classList.add('panel');
    addKeyboardControls(panel.element, this.#view, () => this.#select(undefined));
    new ResizeObserver(() => {
      slot.width = panel.element.clientWidth;
      invalidate(slot);
    }).observe(panel.element);
    const observed = new Promise<void>((resolve) => {
      const onIntersection = (entries: IntersectionObserverEntry[]): void => {
        slot.isNearViewport = entries.at(-1)?.isIntersecting ?? true;
        if (slot.isNearViewport) refresh(slot);
        resolve();
      };
      new IntersectionObserver(onIntersection, { rootMargin: '300px' }).observe(panel.element);
    });
    this.#firstObservations.push(observed);
    return panel.element;
  }

  /** Adds a panel with panning, zooming, tooltips and selection, and returns its element. */
  add(panel: Panel): HTMLElement {
    const view = this.#view;
    addPointerControls(panel.element, view, {
      hover: (x, y, time) => {
        const position = panel.operationAt?.(x, y);
        view.hovered = position;
        view.cursor = time;
        panel.element.classList.toggle('pointing', position !== undefined);
        const { left, top } = panel.element.getBoundingClientRect();
        this.#showTooltip(
          position === undefined ? panel.tooltipAt?.(x, y) : operationLines(this.#data, position),
          left + x,
          top + y,
        );
        view.changed();
      },
      leave: () => {
        view.hovered = view.cursor = undefined;
        this.#tooltip.hidden = true;
        view.changed();
      },
      click: (x, y) => this.#select(panel.operationAt?.(x, y)),
    });
    return this.addPassive(panel);
  }

  /** Redraws the panels near the viewport, and marks the others as stale. */
  redraw(): void {
    this.#slots.forEach(invalidate);
  }

  /** Draws all stale panels. */
  flush(): void {
    this.#slots.forEach(refresh);
  }

  /** Resolves once the panels near the viewport are drawn. The others are then drawn one by one in idle time. */
  async ready(): Promise<void> {
    await Promise.all(this.#firstObservations);
    // Safari has no `requestIdleCallback`.
    const whenIdle =
      'requestIdleCallback' in window ? requestIdleCallback : (task: () => void) => setTimeout(task, 50);
    const drawFrom = (index: number): void => {
      const slot = this.#slots[index];
      if (!slot) return;
      whenIdle(() => {
        refresh(slot);
        drawFrom(index + 1);
      });
    };
    setTimeout(() => drawFrom(0), STARTUP_MS);
  }

  #showTooltip(lines: readonly string[] | undefined, x: number, y: number): void {
    const tooltip = this.#tooltip;
    tooltip.hidden = !lines;
    if (!lines) return;
    tooltip.replaceChildren(
      ...lines.map((line, index) => element(index === 0 ? 'strong' : 'span', {}, line)),
    );
    const { offsetWidth: width, offsetHeight: height } = tooltip;
    const left = x + 14 + width > innerWidth - 8 ? x - 14 - width : x + 14;
    const top = y + 16 + height > innerHeight - 8 ? y - 12 - height : y + 16;
    tooltip.style.transform = `translate(${Math.max(8, left)}px, ${Math.max(8, top)}px)`;
  }
}

function invalidate(slot: Slot): void {
  slot.isStale = true;
  if (slot.isNearViewport) refresh(slot);
}

function refresh(slot: Slot): void {
  if (!slot.isStale || slot.width === 0) return;
  slot.isStale = false;
  slot.panel.draw(slot.width);
}
