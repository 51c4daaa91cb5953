// Makes the logs of a report searchable, merges them on request, and keeps them in step with the timeline.

import { element } from './dom.js';
import { View } from './view.js';

type Interval = Pick<View, 'from' | 'to'>;

interface Line {
  readonly item: HTMLElement;
  /** The list of the line's node. */
  readonly list: HTMLElement;
  /** The text in lowercase. */
  readonly text: string;
  /** Time in nanoseconds. A line without a timestamp inherits that of the previous line. */
  readonly time: number;
}

/** Enhances the section with the logs. Returns a function that highlights the lines of an interval and scrolls to them. */
export function enhanceLogs(section: HTMLElement): (interval: Interval | undefined) => void {
  const logs = [...section.querySelectorAll<HTMLDetailsElement>('.log')];
  const lines = logs.flatMap(linesOf);
  let current: Interval | undefined;
  const highlight = (interval: Interval | undefined): void => {
    current = interval;
    for (const { item, time } of lines)
      item.classList.toggle('shown', !!interval && time >= interval.from && time <= interval.to);
    for (const list of section.querySelectorAll('ol')) {
      const first = list.querySelector<HTMLElement>('.shown:not([hidden])');
      if (first) list.scrollTop = first.offsetTop - list.offsetTop - list.clientTop;
    }
  };
  // A collapsed list cannot be scrolled.
  for (const log of logs) log.addEventListener('toggle', () => highlight(current));

  const field = section.querySelector('#log-search') as HTMLInputElement;
  field.addEventListener('input', () => {
    const query = field.value.trim().toLowerCase();
    for (const { item, text } of lines) item.hidden = !text.includes(query);
    for (const log of logs) log.open ||= query !== '';
    const count = lines.filter(({ item }) => !item.hidden).length;
    section.querySelector('#log-count')?.replaceChildren(query && `${count} of ${lines.length} lines`);
    highlight(current);
  });

  const merged = element('ol', { tabIndex: 0, ariaLabel: 'Logs of all nodes in order of time' });
  const mergedLog = section.appendChild(element('div', { className: 'log merged', hidden: true }, merged));
  const checkbox = element('input', { type: 'checkbox' });
  checkbox.addEventListener('change', () => {
    const { checked } = checkbox;
    for (const { item, list } of checked ? lines.toSorted((a, b) => a.time - b.time) : lines)
      (checked ? merged : list).append(item);
    mergedLog.hidden = !checked;
    for (const log of logs) log.hidden = checked;
    highlight(current);
  });
  if (logs.length > 1)
    section.querySelector('.search')?.append(element('label', {}, checkbox, ' all nodes in one list'));
  return highlight;
}

function linesOf(log: HTMLElement): Line[] {
  const list = log.querySelector('ol') as HTMLElement;
  let time = 0;
  return [...list.querySelectorAll('li')].map((item) => {
    time = Number(item.querySelector<HTMLElement>('[data-time]')?.dataset['time'] ?? time);
    item.dataset['node'] = log.dataset['node'];
    return { item, list, text: (item.textContent ?? '').toLowerCase(), time };
  });
}
