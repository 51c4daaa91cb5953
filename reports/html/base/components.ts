// The widgets that all pages are built from. Those that display a list render nothing if the list is empty.

import { showText } from '../../../src/base/escape.js';
import { formatCount } from '../../../src/base/format.js';
import type { Sentence } from '../../../src/base/sentence.js';
import { present } from '../../model/phrases.js';
import type { Tone } from '../../model/verdict.js';
import { classes, type Content, html, Markup, tag } from './markup.js';

/** A headline number with its name and an optional note. */
export type Stat = readonly [name: string, value: Content, note?: Content];

/** A row in a list of results, such as a guarantee, a run or a probe. */
export interface ResultRow {
  readonly tone: Tone;
  readonly title: Content;
  /** Lines below the title. */
  readonly description?: readonly Content[];
  readonly status: string;
  /** Lines to the right of the status. */
  readonly evidence?: readonly Content[];
  /** Content of a last, narrow column. */
  readonly timestamp?: Content;
  readonly id?: string;
  readonly className?: string;
}

const iconPaths: Readonly<Record<Tone, string>> = {
  passed: 'M4.6 8.3l2.3 2.3 4.6-5',
  failed: 'M5.4 5.4l5.2 5.2M10.6 5.4l-5.2 5.2',
  unknown: 'M6.1 6.3a1.9 1.9 0 1 1 2.8 1.6c-.6.4-.9.8-.9 1.5M8 11.5v.1',
  observed: 'M8 4.8v4M8 11.2v.1',
};

/** Renders the round icon of a tone. */
export function icon(tone: Tone): Markup {
  const shapes = [tag('circle', { cx: 8, cy: 8, r: 7.5 }), tag('path', { d: iconPaths[tone] })];
  return tag('svg', { class: 'icon', viewBox: '0 0 16 16', 'aria-hidden': 'true' }, shapes);
}

/** Renders the header of a page with a verdict, below a line of context. */
export function verdictHeader(tone: Tone, context: string, headline: Content, ...content: Content[]): Markup {
  return html`<header class="verdict ${tone}">
    <p class="context">${context}</p>
    <h1>${icon(tone)}<span>${headline}</span></h1>
    ${content}
  </header>`;
}

/** Renders a top-level section. */
export function section(id: string, title: string, ...content: Content[]): Markup {
  return tag('section', { id }, tag('h2', {}, title), content);
}

/** Renders a paragraph, or nothing if it has no content. */
export function paragraph(content: Content, className?: string): Content {
  return content && tag('p', { class: className }, content);
}

/** Renders a collapsible block. */
export function collapsible(
  summary: Content,
  content: Content,
  { className = '', open = false } = {},
): Markup {
  return tag(
    'details',
    { class: className || undefined, open: open && '' },
    tag('summary', {}, summary),
    content,
  );
}

/** Renders a list with one item per entry. */
export function list(name: 'ul' | 'ol', className: string | undefined, items: readonly Content[]): Content {
  const children = items.map((item) => tag('li', {}, item));
  return items.length > 0 && tag(name, { class: className }, children);
}

/** Renders pairs of names and values. */
export function definitions(
  className: string | undefined,
  rows: readonly (readonly [string, Content])[],
): Content {
  const children = rows.map(([name, value]) => tag('div', {}, tag('dt', {}, name), tag('dd', {}, value)));
  return rows.length > 0 && tag('dl', { class: className }, children);
}

/** Renders a row of headline numbers. */
export function stats(entries: readonly (Stat | false | undefined)[]): Content {
  return definitions(
    'stats',
    present(entries).map(([name, value, note]) => [name, [value, note && tag('small', {}, note)]]),
  );
}

/** Wraps wide content in a box that can be scrolled with the keyboard. */
export function scrollable(label: string, content: Content, className?: string): Markup {
  return tag(
    'div',
    { class: classes('scroll', className), tabindex: 0, role: 'group', 'aria-label': label },
    content,
  );
}

/** Renders a table. A row is either the contents of its cells or a complete `tr` element. */
export function table(
  label: string,
  header: readonly Content[],
  rows: readonly (readonly Content[] | Markup)[],
  className?: string,
): Content {
  const rowOf = (name: string, cells: readonly Content[]): Markup =>
    html`<tr>
      ${cells.map((cell) => tag(name, {}, cell))}
    </tr>`;
  const body = rows.map((row) => (row instanceof Markup ? row : rowOf('td', row)));
  const element = tag(
    'table',
    { class: className },
    tag('thead', {}, rowOf('th', header)),
    tag('tbody', {}, body),
  );
  return rows.length > 0 && scrollable(label, element);
}

/** Renders a table row that starts with a heading. */
export const headedRow = (heading: Content, cells: readonly Markup[], className?: string | false): Markup =>
  tag('tr', { class: className }, tag('th', { scope: 'row' }, heading), cells);

/** Renders a list of results. */
export function resultList(rows: readonly ResultRow[], className?: string): Content {
  const lines = (contents: readonly Content[] = []): Content =>
    contents.map((line) => line && tag('div', {}, line));
  const items = rows.map((row) =>
    tag(
      'li',
      { id: row.id, class: classes(row.className, row.tone) },
      icon(row.tone),
      tag('div', { class: 'name' }, tag('strong', {}, row.title), lines(row.description)),
      tag('div', { class: 'status' }, tag('span', { class: 'chip' }, row.status)),
      row.evidence && tag('div', { class: 'evidence' }, lines(row.evidence)),
      row.timestamp && tag('div', { class: 'timestamp' }, row.timestamp),
    ),
  );
  return rows.length > 0 && tag('ul', { class: classes('results', className) }, items);
}

/** Notes how many items of a list were omitted. */
export const omittedNote = (count: number, noun = 'more'): Content =>
  count > 0 && paragraph(`and ${formatCount(count)} ${noun}`, 'empty');

/** Renders a link. */
export const link = (href: string, content: Content, className?: string): Markup =>
  tag('a', { class: className, href }, content);

/** Renders text as code. */
export const code = (text: string): Markup => tag('code', {}, text);

/** Isolates text from the system under test, so that its writing direction cannot affect the text around it. */
export const isolated = (text: string): Markup => tag('bdi', {}, text);

/** Renders a link that selects an operation in the timeline. */
export const operationLink = (index: number, text: string, className = 'value'): Markup =>
  tag('a', { class: className, href: '#timeline', 'data-operation': index }, isolated(text));

/** Renders a link that shows a point in time in the timeline. */
export const timeLink = (time: number, text: string, className?: string): Markup =>
  tag('a', { class: className, href: '#timeline', 'data-time': time }, text);

/** Renders a command with a button that copies it. */
export function copyableCommand(label: string, id: string, command: string): Markup {
  // Prevents line breaks inside options such as `--seed`.
  const words = showText(command, 2000)
    .split(/((?<= )--?[a-z-]+)/)
    .map((part, index) => (index % 2 === 1 ? tag('span', { class: 'flag' }, part) : part));
  const button = tag('button', { type: 'button', class: 'copy', 'data-copy': id }, 'Copy');
  return tag(
    'div',
    { class: 'reproduce' },
    tag('span', { class: 'label' }, label),
    tag('code', { id }, words),
    button,
  );
}

/** Renders a horizontal bar that is divided into parts, each with a class and a fraction of the width. */
export function fractionBar(
  className: string,
  parts: readonly (readonly [className: string, fraction: number])[],
  label?: string,
): Markup {
  let x = 0;
  const bars = parts.map(([name, fraction]) => {
    const bar = tag('rect', { class: name, x, width: fraction * 100, height: 1 });
    x += fraction * 100;
    return bar;
  });
  const role = label === undefined ? { 'aria-hidden': 'true' } : { role: 'img', 'aria-label': label };
  return tag('svg', { class: className, viewBox: '0 0 100 1', preserveAspectRatio: 'none', ...role }, bars);
}

/** Renders a date and time in UTC: `2026-01-31 13:45`. */
export function timestamp(time: number | string): Markup {
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return html`<span>unknown time</span>`;
  const iso = date.toISOString();
  return tag('time', { datetime: iso, title: iso }, iso.slice(0, 16).replace('T', ' '));
}

/** Renders a sentence whose operations link to the timeline. */
export function sentenceMarkup(sentence: Sentence): Content {
  return sentence.map(({ text, operation, tone }) => {
    if (operation !== undefined) return operationLink(operation, text);
    if (tone === 'value') return tag('bdi', { class: 'value' }, text);
    // Keeps a number and its unit on one line.
    const unbreakable = text.replace(/(\d) (?=(?:h|min|s|ms|µs|ns)\b)/g, '$1\u00a0');
    return tone === 'strong' ? tag('strong', {}, unbreakable) : unbreakable;
  });
}

/** Encodes a path in the store for use in a URL. */
export const encodePath = (path: string): string => path.split('/').map(encodeURIComponent).join('/');
