// Shows the cluster at the cursor's time as a ring of nodes, with the clients on the left.

import { timeFormat } from '../../../src/base/format.js';
import type { PageCluster } from '../../timeline/data.js';
import type { Point } from '../base/chart.js';
import { clusterAt, type ClusterState, describeCluster, nodeNotes } from './cluster-state.js';
import { element } from './dom.js';
import type { RunData } from './run-data.js';

const WIDTH = 420;
const HEIGHT = 270;
const RADIUS = 96;
const CENTER = { x: WIDTH / 2 + 40, y: HEIGHT / 2 };
/** Space above the top node for its notes, in pixels. */
const TOP_MARGIN = 34;
const LINE_HEIGHT = 12;
const CHARACTER_WIDTH = 5.6;

/** Creates the panel's element, and a function that updates it to a time in nanoseconds. */
export function clusterPanel(
  data: RunData,
  cluster: PageCluster,
): { readonly element: HTMLElement; readonly show: (time: number) => void } {
  const container = element('div', { className: 'cluster' });
  let shown = '';
  const show = (time: number): void => {
    const state = clusterAt(cluster, data.faults, time);
    const lines = describeCluster(state, cluster);
    const title = `The cluster at ${timeFormat([data.endedAt]).instant(time)}`;
    const label = [title, ...lines].join('. ');
    if (label === shown) return;
    shown = label;
    const diagram = svgElement('svg', {
      viewBox: `0 ${-TOP_MARGIN} ${WIDTH} ${HEIGHT + TOP_MARGIN}`,
      role: 'img',
      'aria-label': label,
    });
    diagram.append(...shapesOf(state, cluster));
    const items = lines.map((line) => element('li', {}, line));
    container.replaceChildren(
      diagram,
      element('div', {}, element('strong', {}, title), element('ul', {}, ...items)),
    );
  };
  return { element: container, show };
}

function shapesOf({ nodes, link }: ClusterState, cluster: PageCluster): SVGElement[] {
  const centers = cluster.names.map((_, index): Point => {
    if (index === nodes.length) return { x: 52, y: CENTER.y };
    const angle = (index / nodes.length) * 2 * Math.PI - Math.PI / 2;
    return { x: CENTER.x + RADIUS * Math.cos(angle), y: CENTER.y + RADIUS * Math.sin(angle) };
  });
  const links = centers.flatMap((a, from) =>
    centers.slice(0, from).map((b, to) => {
      const states = new Set([link(from, to), link(to, from)]);
      const className = states.has('partitioned')
        ? `partitioned${states.size > 1 ? ' one-way' : ''}`
        : [...states].join(' ');
      return svgElement('line', { x1: a.x, y1: a.y, x2: b.x, y2: b.y, class: className });
    }),
  );
  const circles = centers.flatMap(({ x, y }, index) => {
    const [name = '', node] = [cluster.names[index], nodes[index]];
    const notes = node ? nodeNotes(node, cluster) : [];
    // The notes of the top nodes go above them, clear of their links.
    const notesY = y < CENTER.y - RADIUS / 2 ? y - 30 - (notes.length - 1) * LINE_HEIGHT : y + 38;
    const className = node ? `${node.status}${node.leads.length > 0 ? ' leader' : ''}` : 'clients';
    return [
      svgElement('circle', { cx: x, cy: y, r: node ? 24 : 31, class: className }),
      svgElement('text', { x, y: y + 4 }, name.length > 7 ? `${name.slice(0, 6)}…` : name),
      ...notes.map((note, line) =>
        svgElement('text', { x: noteX(x, note), y: notesY + line * LINE_HEIGHT, class: 'note' }, note),
      ),
    ];
  });
  return [...links, ...circles];
}

/** Keeps a note on its node's side of the ring, so that it does not run into the notes of the opposite node. */
function noteX(x: number, note: string): number {
  const side = Math.sign(Math.round(x - CENTER.x));
  return CENTER.x + side * Math.max(Math.abs(x - CENTER.x), (note.length * CHARACTER_WIDTH) / 2 + 4);
}

function svgElement(
  name: string,
  attributes: Readonly<Record<string, string | number>>,
  text = '',
): SVGElement {
  const created = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) created.setAttribute(key, String(value));
  created.textContent = text;
  return created;
}
