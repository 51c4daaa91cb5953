// Builds HTML and SVG from templates. All interpolated text is escaped unless it is already `Markup`, so data from the
// system under test cannot inject elements. components.ts has the shared widgets, and document.ts wraps them in a page.

import { present } from '../../model/phrases.js';

/** Text that is already HTML. */
export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A value that can be interpolated. Arrays are concatenated, and false, null and undefined render as nothing. */
export type Content = string | number | Markup | false | null | undefined | readonly Content[];

/** Attributes of an element. Those that are false or undefined are omitted. */
export type Attributes = Readonly<Record<string, string | number | false | undefined>>;

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Template tag for HTML: ``html`<b>${text}</b>` ``. It is safe for element content and for quoted attributes. */
export function html(literals: TemplateStringsArray, ...values: readonly Content[]): Markup {
  return new Markup(literals.map((literal, index) => literal + render(values[index])).join(''));
}

/** Builds an element without any whitespace around its children. Numeric attributes are rounded to one decimal. */
export function tag(name: string, attributes: Attributes, ...children: readonly Content[]): Markup {
  const pairs = Object.entries(attributes).map(([key, value]) => {
    if (value === false || value === undefined) return '';
    return ` ${key}="${render(typeof value === 'number' ? round(value) : value)}"`;
  });
  return new Markup(`<${name}${pairs.join('')}>${render(children)}</${name}>`);
}

/** Joins class names, skipping those that a condition left out. */
export const classes = (...names: readonly (string | false | undefined)[]): string =>
  present(names).join(' ');

/** Rounds a coordinate to a tenth of a pixel. */
export const round = (coordinate: number): number => Math.round(coordinate * 10) / 10;

function render(content: Content): string {
  if (content instanceof Markup) return content.text;
  if (content === false || content === null || content === undefined) return '';
  if (typeof content === 'object') return content.map(render).join('');
  return String(content).replace(/[&<>"']/g, (character) => entities[character] as string);
}
