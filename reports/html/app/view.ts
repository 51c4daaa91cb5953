/** State that all pictures share: the visible range of time, the selection and the pointer. */
export class View {
  /** Beginning of the visible range in nanoseconds. */
  from: number;
  to: number;
  /** Position of the selected operation. */
  selected: number | undefined;
  /** Positions of highlighted operations, such as those of an anomaly. */
  spotlight: ReadonlySet<number> = new Set();
  /** The chosen key; only operations on it are drawn in full colour. */
  key: number | undefined;
  /** Has 1 for each operation that matches the search; undefined without a search. */
  found: Uint8Array | undefined;
  hovered: number | undefined;
  /** The pointer's time in nanoseconds. */
  cursor: number | undefined;
  readonly end: number;
  readonly #listeners: (() => void)[] = [];
  #frame = 0;
  #animation = 0;

  /** @param end length of the run in nanoseconds */
  constructor(end: number) {
    this.end = Math.max(end, 1);
    this.from = 0;
    this.to = this.end;
  }

  /** Calls back after changes, at most once for each frame of the screen. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  changed(): void {
    if (this.#frame) return;
    this.#frame = requestAnimationFrame(() => {
      this.#frame = 0;
      for (const listener of this.#listeners) listener();
    });
  }

  get span(): number {
    return this.to - this.from;
  }

  /** Shows another range, limited to the run and to a minimum length. */
  show(from: number, to: number): void {
    const least = Math.min(this.end, 1000);
    const span = Math.min(this.end, Math.max(least, to - from));
    const middle = (from + to) / 2;
    this.from = Math.min(Math.max(0, middle - span / 2), this.end - span);
    this.to = this.from + span;
    this.changed();
  }

  /** Like `show`, with an animation. */
  glide(from: number, to: number): void {
    cancelAnimationFrame(this.#animation);
    if (matchMedia('(prefers-reduced-motion: reduce)').matches) {
      this.show(from, to);
      return;
    }
    const [oldFrom, oldTo] = [this.from, this.to];
    const began = performance.now();
    const step = (now: number): void => {
      const part = Math.min(1, (now - began) / 220);
      const eased = 1 - (1 - part) ** 3;
      this.show(oldFrom + (from - oldFrom) * eased, oldTo + (to - oldTo) * eased);
      if (part < 1) this.#animation = requestAnimationFrame(step);
    };
    this.#animation = requestAnimationFrame(step);
  }

  /** Zooms around a time; a factor below 1 zooms in. */
  zoom(factor: number, about = (this.from + this.to) / 2): void {
    cancelAnimationFrame(this.#animation);
    this.show(about - (about - this.from) * factor, about + (this.to - about) * factor);
  }

  pan(ns: number): void {
    cancelAnimationFrame(this.#animation);
    this.show(this.from + ns, this.to + ns);
  }
}
