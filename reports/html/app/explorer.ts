// The interactive timeline: its controls, its panels, and the details of the selection.

import { formatCount } from '../../../src/base/format.js';
import { present } from '../../model/phrases.js';
import { operationClass } from '../base/colors.js';
import { onThemeChange } from './canvas.js';
import { clusterPanel } from './cluster-panel.js';
import { button, element } from './dom.js';
import { LanesPanel } from './lanes.js';
import { overviewPanel } from './overview.js';
import { plotPanels } from './plots.js';
import type { RunData } from './run-data.js';
import { describeSelection, nearbyList, search, searchFields } from './selection.js';
import { Stage } from './stage.js';
import { readFragment, type RowKind, rowKinds, View, writeFragment } from './view.js';

/** Maximum number of keys in the drop-down list. */
const MAX_KEYS = 500;
/** Time without changes after which the view counts as idle. */
const IDLE_MS = 300;

/** The timeline of a run. All of its panels share one interval, cursor and selection. */
export class Explorer {
  /** Called when the view has stopped moving, with the visible interval, or with undefined if that is the whole run. */
  onIdle: (interval: Pick<View, 'from' | 'to'> | undefined) => void = () => {};
  readonly #data: RunData;
  readonly #view: View;
  readonly #stage: Stage;
  readonly #lanes: LanesPanel;
  readonly #cluster: ReturnType<typeof clusterPanel> | undefined;
  readonly #keySelect = element('select', {
    onchange: () => this.#select({ key: this.#keySelect.value ? Number(this.#keySelect.value) : undefined }),
  });
  readonly #rowSelect = element('select', {
    onchange: () => this.#groupRows(this.#rowSelect.value as RowKind),
  });
  readonly #query = element('input', {
    type: 'search',
    placeholder: 'key:x value:17 node:n1',
    title: `All terms must match. A term is any text, or ${[...searchFields.keys()].map((field) => `${field}:…`).join(', ')}. Press Enter to zoom to the matches.`,
    oninput: () => this.#search(this.#query.value),
    onkeydown: ({ key }) => void (key === 'Enter' && this.#showMatches()),
  });
  readonly #matchCount = element('span', { className: 'found', role: 'status' });
  readonly #clear = button('Clear selection', 'Clear selection', () => {
    this.#search('');
    this.#select({});
  });
  readonly #details = element('p', { className: 'details', ariaLive: 'polite' });
  readonly #nearby = element('div');
  #idleTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(parent: HTMLElement, data: RunData) {
    const view = new View(data.endedAt, () => this.#draw());
    const stage = new Stage(data, view, (position) => this.#selectOperation(position));
    this.#data = data;
    this.#view = view;
    this.#stage = stage;
    this.#lanes = new LanesPanel(data, view);
    this.#cluster = data.cluster && clusterPanel(data, data.cluster);
    parent.replaceChildren(
      this.#controls(),
      stage.addPassive(overviewPanel(data, view)),
      stage.add(this.#lanes),
      this.#details,
      this.#nearby,
      this.#cluster?.element ?? '',
      ...plotPanels(data, view).map((panel) => stage.add(panel)),
    );
    this.#describeSelection();
    this.#showCluster();
    this.#restore();
    addEventListener('hashchange', () => this.#restore());
    addEventListener('beforeprint', () => stage.flush());
    onThemeChange(() => {
      stage.redraw();
      stage.flush();
    });
  }

  /** Resolves once the visible panels are drawn. */
  ready(): Promise<void> {
    return this.#stage.ready();
  }

  /** Zooms to the operations with the given `Operation.index` and highlights them. */
  showOperations(indexes: readonly number[]): void {
    const { index, start, end, open } = this.#data;
    const positions = indexes.map((wanted) => index.indexOf(wanted)).filter((position) => position !== -1);
    if (positions.length === 0) return;
    this.#select({
      spotlight: new Set(positions),
      selected: positions.length === 1 ? positions[0] : undefined,
    });
    const times = positions.flatMap((position) => [
      start[position],
      (open[position] ? start : end)[position],
    ]) as number[];
    this.#zoomTo(Math.min(...times), Math.max(...times), 0.25);
  }

  /** Zooms to a time and puts the cursor there. */
  showTime(time: number): void {
    this.#view.cursor = time;
    this.#view.centerOn(time, Math.min(this.#view.span, this.#view.end / 20));
  }

  #controls(): HTMLElement {
    const view = this.#view;
    const { keyNames, kinds, marked } = this.#data;
    this.#keySelect.append(
      new Option('all keys', ''),
      ...keyNames.slice(0, MAX_KEYS).map((name, key) => new Option(name, String(key))),
    );
    this.#rowSelect.append(...rowKinds.map((kind) => new Option(kind, kind)));
    const colors = new Set(kinds.map((f) => operationClass({ f, type: 'ok' })));
    const legend = present<readonly [string, string]>([
      ...(['write', 'read', 'other'] as const).map((color) => colors.has(color) && ([color, color] as const)),
      ['fail', 'failed'],
      ['info', 'unknown outcome'],
      marked.includes(1) && ['mark', 'in an anomaly'],
    ]).map(([className, text]) => element('li', {}, element('i', { className }), text));
    const zoom = [
      button('−', 'Zoom out', () => view.zoom(2)),
      button('+', 'Zoom in', () => view.zoom(0.5)),
      button('Whole run', 'Show the whole run', () => view.showAll()),
    ];
    return element(
      'div',
      { className: 'controls' },
      element('div', { className: 'buttons' }, ...zoom),
      element('label', {}, 'Highlight ', this.#keySelect),
      element('label', {}, 'Rows by ', this.#rowSelect),
      element('label', {}, 'Search ', this.#query),
      this.#matchCount,
      this.#clear,
      element('ul', { className: 'legend' }, ...legend),
    );
  }

  /** @param margin extra space on each side, as a fraction of the interval */
  #zoomTo(from: number, to: number, margin: number): void {
    const padding = Math.max((to - from) * margin, 2e6);
    this.#view.animateTo(from - padding, to + padding);
  }

  #groupRows(kind: RowKind): void {
    this.#rowSelect.value = kind;
    this.#lanes.groupRowsBy(kind);
    this.#view.changed();
  }

  #search(query: string): void {
    if (this.#query.value !== query) this.#query.value = query;
    const matches = (this.#view.matches = search(query, this.#data));
    this.#matchCount.textContent = matches
      ? `${formatCount(matches.reduce((sum, match) => sum + match, 0))} found`
      : '';
    this.#describeSelection();
    this.#view.changed();
  }

  #showMatches(): void {
    const { matches } = this.#view;
    if (!matches?.includes(1)) return;
    this.#zoomTo(
      this.#data.start[matches.indexOf(1)] as number,
      this.#data.end[matches.lastIndexOf(1)] as number,
      0.05,
    );
  }

  #select({
    selected,
    key,
    spotlight = new Set(),
  }: Partial<Pick<View, 'selected' | 'key' | 'spotlight'>>): void {
    Object.assign(this.#view, { selected, key, spotlight });
    this.#describeSelection();
    this.#view.changed();
  }

  /** Selects an operation and highlights its key, if it has exactly one. */
  #selectOperation(position: number | undefined): void {
    const keys = position === undefined ? [] : this.#data.keys(position);
    this.#select({ selected: position, key: typeof keys === 'number' ? keys : undefined });
  }

  #describeSelection(): void {
    const view = this.#view;
    const { selected, spotlight, key } = view;
    const isEmpty = selected === undefined && spotlight.size === 0;
    const jumpTo = (position: number): void => {
      this.#selectOperation(position);
      const start = this.#data.start[position] as number;
      if (!view.contains(start)) view.centerOn(start);
    };
    this.#keySelect.value = String(key ?? '');
    this.#clear.hidden = isEmpty && key === undefined && this.#query.value === '';
    this.#details.classList.toggle('hint', isEmpty);
    this.#details.replaceChildren(...describeSelection(this.#data, view));
    this.#nearby.replaceChildren(selected === undefined ? '' : nearbyList(selected, this.#data, jumpTo));
  }

  #draw(): void {
    this.#stage.redraw();
    this.#showCluster();
    clearTimeout(this.#idleTimer);
    this.#idleTimer = setTimeout(() => this.#idle(), IDLE_MS);
  }

  /** Shows the cluster at the cursor or, without a cursor, in the middle of the view. */
  #showCluster(): void {
    const { cursor, from, to, end } = this.#view;
    this.#cluster?.show(Math.min(Math.max(0, cursor ?? (from + to) / 2), end));
  }

  /** Draws the off-screen panels and stores the view in the URL. */
  #idle(): void {
    const { from, to, span, end, key, selected = -1 } = this.#view;
    const interval = span < end ? { from, to } : undefined;
    this.#stage.flush();
    this.onIdle(interval);
    const rows = this.#rowSelect.value as RowKind;
    const fragment = writeFragment({
      ...interval,
      rows,
      query: this.#query.value,
      key,
      operation: this.#data.index[selected],
    });
    // The default view does not replace a fragment that points to another part of the page.
    if (fragment !== location.hash && (readFragment(fragment) || readFragment(location.hash)))
      history.replaceState(null, '', fragment);
  }

  /** Restores the view that is stored in the URL. */
  #restore(): void {
    const link = readFragment(location.hash);
    if (!link) return;
    const { rows, query, key = Infinity, operation = NaN, from = 0, to = this.#view.end } = link;
    const selected = this.#data.index.indexOf(operation);
    this.#groupRows(rows);
    this.#search(query);
    this.#select({
      key: key < this.#data.keyNames.length ? key : undefined,
      selected: selected === -1 ? undefined : selected,
    });
    this.#view.show(from, to);
    document.getElementById('timeline')?.scrollIntoView();
  }
}
