import type { Frame } from './axis.js';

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
