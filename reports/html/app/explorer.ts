import { onThemeChange } from './canvas.js';
import { ClusterPanel } from './cluster-panel.js';
import { Controls } from './controls.js';
import { scrollToTimeline } from './dom.js';
import { LanesDiagram } from './lanes.js';
import { addOverviewGestures, OverviewDiagram } from './overview.js';
import { addPlots } from './plots.js';
import type { RunData } from './run-data.js';
import { nearbyList, type RowKind, rowKinds, rowsBy, search, selectionWords } from './selection.js';
import { Stage, type Surface } from './stage.js';
import { View } from './view.js';

/** A range of time in nanoseconds. */
export interface Stretch {
  readonly from: number;
  readonly to: number;
}

/** The timeline with all its pictures, which share one range of time, one pointer and one selection. */
export class Explorer {
  readonly #data: RunData;
  readonly #view: View;
  readonly #stage: Stage;
  readonly #controls: Controls;
  readonly #details = document.createElement('p');
  readonly #nearby = document.createElement('div');
  readonly #lanes: LanesDiagram;
  readonly #lanesSurface: Surface;
  #cluster: ClusterPanel | undefined;
  #rows: RowKind = 'client';
  #query = '';
  #onRest: (stretch: Stretch | undefined) => void = () => {};
  #resting: ReturnType<typeof setTimeout> | undefined;

  constructor(parent: HTMLElement, data: RunData) {
    this.#data = data;
    this.#view = new View(data.endedAt);
    const view = this.#view;
    parent.replaceChildren();
    this.#controls = new Controls(data, view, {
      chooseKey: (key) => this.#choose({ key }),
      chooseRows: (rows) => this.#setRows(rows),
      search: (query) => this.#search(query),
      showFound: () => this.#showFound(),
      clear: () => this.#clear(),
    });
    parent.append(this.#controls.element);
    this.#stage = new Stage(parent, data, view, (at) => {
      if (at === undefined) this.#choose({});
      else this.#select(at);
    });
    const overview = new OverviewDiagram(data, view);
    addOverviewGestures(
      this.#stage.addPlain(overview, 'The whole run at a glance; drag to choose what is shown below'),
      view,
      overview,
    );
    const lanes = new LanesDiagram(data, view);
    this.#lanes = lanes;
    this.#lanesSurface = this.#stage.add(
      lanes,
      `Timeline of ${data.count} operations of ${data.lanes.length} rows. Arrow keys pan, plus and minus zoom, 0 shows the whole run.`,
      {
        find: (...place) => lanes.operationAt(...place),
        tell: (...place) => {
          const fault = lanes.faultAt(...place);
          return fault && [fault.text];
        },
      },
    );
    this.#details.className = 'details';
    this.#details.setAttribute('aria-live', 'polite');
    parent.append(this.#details, this.#nearby);
    if (data.cluster) {
      this.#cluster = new ClusterPanel(data, data.cluster);
      parent.append(this.#cluster.element);
    }
    addPlots(data, view, this.#stage);
    this.#describe();
    this.#showCluster();
    this.#view.onChange(() => this.#draw());
    this.#obeyFragment();
    addEventListener('hashchange', () => this.#obeyFragment());
    onThemeChange(() => this.#stage.draw('all'));
    addEventListener('beforeprint', () => this.#stage.catchUp());
  }

  /** Resolves when the visible pictures are drawn; the others follow when the browser is idle. */
  async settled(): Promise<void> {
    await this.#stage.settled();
    this.#stage.catchUpWhenIdle();
  }

  /** Calls back when the view has stopped moving, with its range of time, or undefined when it is the whole run. */
  onRest(listener: (stretch: Stretch | undefined) => void): void {
    this.#onRest = listener;
  }

  /** Scrolls and zooms to some operations and highlights them. */
  show(indexes: readonly number[]): void {
    const names = new Set(indexes);
    const positions: number[] = [];
    for (let i = 0; i < this.#data.count; i++)
      if (names.has(this.#data.index[i] as number)) positions.push(i);
    if (positions.length === 0) return;
    this.#choose({
      spotlight: new Set(positions),
      ...(positions.length === 1 && { selected: positions[0] }),
    });
    const from = Math.min(...positions.map((index) => this.#data.start[index] as number));
    const to = Math.max(
      ...positions.map((index) =>
        this.#data.open[index] ? (this.#data.start[index] as number) : (this.#data.end[index] as number),
      ),
    );
    const margin = Math.max((to - from) * 0.25, 2e6);
    this.#view.glide(from - margin, to + margin);
  }

  #setRows(rows: RowKind): void {
    this.#rows = rows;
    this.#lanes.setRows(rowsBy(rows, this.#data));
    this.#lanesSurface.canvas.style.height = `${this.#lanes.height}px`;
    this.#changed();
  }

  #search(query: string): void {
    this.#query = query;
    this.#view.found = search(query, this.#data);
    this.#changed();
  }

  #showFound(): void {
    const { found } = this.#view;
    const first = found?.indexOf(1) ?? -1;
    if (!found || first === -1) return;
    const last = found.lastIndexOf(1);
    const [from, to] = [this.#data.start[first] as number, this.#data.end[last] as number];
    const margin = Math.max((to - from) * 0.05, 2e6);
    this.#view.glide(from - margin, to + margin);
  }

  #clear(): void {
    this.#search('');
    this.#choose({});
  }

  #changed(): void {
    this.#controls.update(this.#rows, this.#query);
    this.#view.changed();
  }

  /** Applies the view that is in the page's address. */
  #obeyFragment(): void {
    const shown = readFragment(location.hash);
    if (!shown) return;
    this.#setRows(shown.rows);
    this.#search(shown.query);
    const selected = shown.operation === undefined ? -1 : this.#data.index.indexOf(shown.operation);
    const key = shown.key !== undefined && shown.key < this.#data.keyNames.length ? shown.key : undefined;
    this.#choose({ key, ...(selected !== -1 && { selected }) });
    this.#view.show(shown.from ?? 0, shown.to ?? this.#view.end);
    document.getElementById('timeline')?.scrollIntoView();
  }

  /** Called when the view has stopped moving: updates the page's address, and draws pictures that are out of sight. */
  #rest(): void {
    clearTimeout(this.#resting);
    this.#resting = setTimeout(() => {
      this.#stage.catchUp();
      const { from, to, span, end, key, selected } = this.#view;
      this.#onRest(span < end ? { from, to } : undefined);
      const fragment = writeFragment({
        ...(span < end && { from, to }),
        rows: this.#rows,
        query: this.#query,
        ...(key !== undefined && { key }),
        ...(selected !== undefined && { operation: this.#data.index[selected] as number }),
      });
      const isBare = fragment === '#timeline' && readFragment(location.hash) === undefined;
      if (!isBare && fragment !== location.hash) history.replaceState(null, '', fragment);
    }, 300);
  }

  /** Scrolls to a time and marks it with a line. */
  showMoment(ns: number): void {
    const half = Math.min(this.#view.span, this.#data.endedAt / 20) / 2;
    this.#view.cursor = ns;
    this.#view.glide(ns - half, ns + half);
    scrollToTimeline();
  }

  #draw(): void {
    this.#stage.draw('seen');
    this.#showCluster();
    this.#rest();
  }

  /** Shows the cluster at the pointer's time, or in the middle of the view without a pointer. */
  #showCluster(): void {
    const { cursor, from, to } = this.#view;
    this.#cluster?.show(Math.min(Math.max(0, cursor ?? (from + to) / 2), this.#data.endedAt));
  }

  #select(at: number): void {
    this.#choose({ selected: at, key: this.#soleKey(at) });
  }

  /** Selects an operation, and moves the view to it if necessary. */
  #showSelected(index: number): void {
    this.#select(index);
    const { from, to, span } = this.#view;
    const start = this.#data.start[index] as number;
    if (start < from || start > to) this.#view.glide(start - span / 2, start + span / 2);
  }

  #soleKey(at: number): number | undefined {
    const keys = this.#data.keys(at);
    return typeof keys === 'number' ? keys : undefined;
  }

  #choose({
    selected,
    key,
    spotlight = new Set(),
  }: {
    readonly selected?: number | undefined;
    readonly key?: number | undefined;
    readonly spotlight?: ReadonlySet<number>;
  }): void {
    this.#view.selected = selected;
    this.#view.key = key;
    this.#view.spotlight = spotlight;
    this.#describe();
    this.#changed();
  }

  /** Describes the selection and lists the operations around it. */
  #describe(): void {
    const { selected, spotlight } = this.#view;
    this.#details.classList.toggle('hint', selected === undefined && spotlight.size === 0);
    this.#details.replaceChildren(...selectionWords(this.#data, this.#view));
    this.#nearby.replaceChildren(
      ...(selected === undefined ? [] : [nearbyList(selected, this.#data, (at) => this.#showSelected(at))]),
    );
  }
}

/** The state of the timeline in the page's address, so that a link shows what its sender saw. */
export interface Shown {
  /** Beginning of the view in nanoseconds; absent for the whole run. */
  readonly from?: number;
  readonly to?: number;
  readonly rows: RowKind;
  readonly query: string;
  /** Number of the chosen key. */
  readonly key?: number;
  /** `Operation.index` of the selected operation. */
  readonly operation?: number;
}

const PREFIX = '#timeline?';

/** Returns the address fragment for a state; only the timeline's own name where nothing was chosen. */
export function writeFragment({ from, to, rows, query, key, operation }: Shown): string {
  const fields = new URLSearchParams();
  if (from !== undefined && to !== undefined) {
    fields.set('from', String(Math.round(from)));
    fields.set('to', String(Math.round(to)));
  }
  if (rows !== 'client') fields.set('rows', rows);
  if (query !== '') fields.set('find', query);
  if (key !== undefined) fields.set('key', String(key));
  if (operation !== undefined) fields.set('operation', String(operation));
  return fields.size === 0 ? '#timeline' : `${PREFIX}${fields}`;
}

/** Reads a fragment; returns undefined when it is not about the timeline. Parts that cannot be read are ignored. */
export function readFragment(fragment: string): Shown | undefined {
  if (!fragment.startsWith(PREFIX)) return undefined;
  const fields = new URLSearchParams(fragment.slice(PREFIX.length));
  const number = (name: string): number | undefined => {
    const value = Number(fields.get(name) ?? NaN);
    return Number.isSafeInteger(value) && value >= 0 ? value : undefined;
  };
  const [from, to, key, operation] = [number('from'), number('to'), number('key'), number('operation')];
  return {
    rows: rowKinds.find((kind) => kind === fields.get('rows')) ?? 'client',
    query: fields.get('find') ?? '',
    ...(from !== undefined && to !== undefined && from < to && { from, to }),
    ...(key !== undefined && { key }),
    ...(operation !== undefined && { operation }),
  };
}
