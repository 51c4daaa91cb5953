import { type Frame, theme, timeAt } from './canvas.js';
import { Tooltip } from './dom.js';
import { addGestures, addKeys } from './gestures.js';
import type { RunData } from './run-data.js';
import { operationLines } from './selection.js';
import type { View } from './view.js';

/** Something that is drawn along the shared time axis. */
export interface Diagram {
  readonly height: number;
  draw(context: CanvasRenderingContext2D, surface: Surface): void;
  frame(surface: Surface): Frame;
}

/** Returns the operation at a point of a picture, if there is one. */
export type FindAt = (surface: Surface, x: number, y: number) => number | undefined;

/** Returns the tooltip for other things at a point of a picture. */
export type TellAt = (surface: Surface, x: number, y: number) => readonly string[] | undefined;

/** Milliseconds after opening during which nothing out of sight is drawn, so that the page responds at once. */
const FIRST_MS = 500;

/** The pictures, one below the other, and their reaction to the pointer. */
export class Stage {
  readonly #parent: HTMLElement;
  readonly #data: RunData;
  readonly #view: View;
  /** Called with the operation that was clicked, or with undefined where there is none. */
  readonly #press: (at: number | undefined) => void;
  readonly #tooltip = new Tooltip();
  readonly #surfaces: Surface[] = [];

  constructor(parent: HTMLElement, data: RunData, view: View, press: (at: number | undefined) => void) {
    this.#parent = parent;
    this.#data = data;
    this.#view = view;
    this.#press = press;
  }

  /** Adds a picture that responds to the keyboard only. */
  addPlain(diagram: Diagram, label: string): Surface {
    const surface = new Surface(this.#parent, diagram.height, label, (context, on) =>
      diagram.draw(context, on),
    );
    this.#surfaces.push(surface);
    surface.canvas.tabIndex = 0;
    addKeys(surface.canvas, this.#view, () => this.#press(undefined));
    return surface;
  }

  /** Adds a picture that also responds to the pointer. */
  add(
    diagram: Diagram,
    label: string,
    { find = () => undefined, tell = () => undefined }: { readonly find?: FindAt; readonly tell?: TellAt },
  ): Surface {
    const surface = this.addPlain(diagram, label);
    const view = this.#view;
    const frameOf = (): Frame => diagram.frame(surface);
    addGestures(surface, view, frameOf, {
      hover: (x, y) => {
        const at = find(surface, x, y);
        const words = at === undefined ? tell(surface, x, y) : operationLines(this.#data, at);
        view.hovered = at;
        view.cursor = timeAt(x, view, frameOf());
        surface.canvas.classList.toggle('pointing', at !== undefined);
        const { left, top } = surface.canvas.getBoundingClientRect();
        if (words) this.#tooltip.show(words, left + x, top + y);
        else this.#tooltip.hide();
        view.changed();
      },
      leave: () => {
        view.hovered = undefined;
        view.cursor = undefined;
        this.#tooltip.hide();
        view.changed();
      },
      press: (x, y) => this.#press(find(surface, x, y)),
    });
    return surface;
  }

  /** Draws all pictures, or only the visible ones; the others wait for `catchUp`. */
  draw(which: 'all' | 'seen'): void {
    for (const surface of this.#surfaces) {
      if (which === 'all') surface.draw();
      else surface.drawIfSeen();
    }
  }

  /** Resolves when the visible pictures are drawn for the first time. */
  async settled(): Promise<void> {
    await Promise.all(this.#surfaces.map(({ settled }) => settled));
  }

  catchUp(): void {
    for (const surface of this.#surfaces) surface.catchUp();
  }

  /** Draws the pictures that are out of sight, one each time that the browser is idle. */
  catchUpWhenIdle(): void {
    const behind = [...this.#surfaces];
    const next = (): void => {
      behind.shift()?.catchUp();
      if (behind.length > 0) whenIdle(next);
    };
    setTimeout(() => whenIdle(next), FIRST_MS);
  }
}

/** Calls back when the browser is idle; Safari has no `requestIdleCallback`. */
function whenIdle(act: () => void): void {
  if ('requestIdleCallback' in window) requestIdleCallback(act);
  else setTimeout(act, 50);
}

/** Distance from the visible area within which pictures are drawn, so that they are ready when the page scrolls. */
const NEAR = '300px';

/** A canvas that follows the size of its element and is sharp on every screen. */
export class Surface {
  readonly canvas: HTMLCanvasElement;
  /** Width and height in CSS pixels. */
  width = 0;
  height = 0;
  readonly #draw: (context: CanvasRenderingContext2D, surface: Surface) => void;
  /** Resolves when the picture is drawn, or at once if it is out of sight. */
  readonly settled: Promise<void>;
  #isSeen = false;
  #isBehind = true;

  /**
   * @param height in CSS pixels
   * @param label describes the picture for users who cannot see it
   */
  constructor(
    parent: HTMLElement,
    height: number,
    label: string,
    draw: (context: CanvasRenderingContext2D, surface: Surface) => void,
  ) {
    this.canvas = document.createElement('canvas');
    this.canvas.setAttribute('role', 'img');
    this.canvas.setAttribute('aria-label', label);
    this.canvas.style.height = `${height}px`;
    this.height = height;
    this.#draw = draw;
    parent.append(this.canvas);
    // Reading the size at each drawing would force a layout of the page each time.
    new ResizeObserver(() => {
      this.width = this.canvas.clientWidth;
      this.height = this.canvas.clientHeight;
      this.drawIfSeen();
    }).observe(this.canvas);
    this.settled = new Promise((settle) => {
      new IntersectionObserver(
        (entries) => {
          this.#isSeen = entries.at(-1)?.isIntersecting ?? true;
          if (this.#isSeen) this.catchUp();
          settle();
        },
        { rootMargin: NEAR },
      ).observe(this.canvas);
    });
  }

  /** Redraws the picture if it is visible; otherwise it waits for `catchUp`. */
  drawIfSeen(): void {
    if (this.#isSeen) this.draw();
    else this.#isBehind = true;
  }

  /** Draws the picture if it changed while it was out of sight. */
  catchUp(): void {
    if (this.#isBehind) this.draw();
  }

  draw(): void {
    const { canvas } = this;
    const ratio = window.devicePixelRatio || 1;
    const [wide, high] = [Math.round(this.width * ratio), Math.round(this.height * ratio)];
    if (canvas.width !== wide || canvas.height !== high) {
      canvas.width = wide;
      canvas.height = high;
    }
    // An opaque canvas is faster, because it is not blended with the page.
    const context = canvas.getContext('2d', { alpha: false });
    if (!context || wide === 0 || high === 0) return;
    this.#isBehind = false;
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.fillStyle = theme().surface;
    context.fillRect(0, 0, this.width, this.height);
    this.#draw(context, this);
  }
}
