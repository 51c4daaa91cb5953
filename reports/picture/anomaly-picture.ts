import type { Anomaly } from '../../src/api/checker.js';
import { Explainer } from '../../src/api/explainer.js';
import { showName, truncate } from '../../src/base/escape.js';
import { actorOf, whatOf } from '../../src/history/describe-operation.js';
import { compareNames } from '../../src/history/name-order.js';
import type { History, Operation } from '../../src/history/operation.js';
import { html, type Markup } from '../html/markup.js';
import type { Box } from './arrows.js';
import { type BarLook, barMarkup, boxesOf, PAD } from './bars.js';
import { CHARACTER } from './character-width.js';
import { faultBands, type FaultRow, faultRows, STRIP } from './faults.js';
import { columns, type Frame, round } from './frame.js';
import { type IntervalLayout, layoutIntervals, placeOf, spreadMoments } from './interval-layout.js';
import { type LeaderTurn, leaderTurns } from './leader-turns.js';
import { diagramLegend, signsOf } from './legend.js';
import { broughtBy, messageMarkup, nodesOf, type ShownMessage, shownMessages } from './messages.js';
import { narrowDiagram } from './narrow-picture.js';
import { arrowMarkup, badgeMarkup, relationArrows } from './relations.js';
import { type ReplicaStep, replicaSteps } from './replica-steps.js';
import { momentOf, replicaRow, stepMarkup, turnMarkup } from './replicas.js';
import type { Scene } from './scene.js';

const ROW = 58;
const TOP = 26;
const RIGHT = 26;
const MAX_ROWS = 14;
/** Maximum width in pixels of a picture that is still readable when it is scaled to fit a large screen. */
const SHRINKABLE = 1500;

/** Further details for a picture, beside the operations of its anomaly. */
export interface DiagramScene extends Partial<Pick<Scene, 'groundTruth' | 'metrics' | 'messages'>> {
  /**
   * Address of the page with the run's timeline; empty for the page that contains the picture, null where there is none.
   */
  readonly report?: string | null;
}

/** A picture with its legend. */
export interface AnomalyDiagram {
  readonly svg: Markup;
  readonly legend: Markup | false;
  /** The operations alone, for screens that the picture does not fit. */
  readonly narrow: Markup;
}

/** Everything that a picture shows. */
interface Shown {
  readonly explainer: Explainer;
  readonly operations: readonly Operation[];
  readonly steps: readonly ReplicaStep[];
  readonly turns: readonly LeaderTurn[];
  readonly sent: readonly ShownMessage[];
  /** Number of messages that were left out for lack of room. */
  readonly unsaid: number;
  readonly rows: readonly string[];
  readonly faults: readonly FaultRow[];
}

/**
 * Draws a space-time diagram of an anomaly: a row for each client and reader, a bar for each operation, a numbered arrow
 * for each relation, and the faults. Where they are known, it also has a row for each replica with the writes that it
 * received, and the messages. Times are in order but not to scale. Elements of one step carry its number (`data-step`).
 * Returns undefined where there are no operations, or too many rows.
 */
export function drawAnomaly(
  anomaly: Anomaly,
  history: History,
  { report = '', ...scene }: DiagramScene = {},
): AnomalyDiagram | undefined {
  const shown = shownIn(anomaly, history, scene);
  if (!shown) return undefined;
  const { explainer, operations, steps, turns, sent, unsaid, rows, faults } = shown;
  const { frame, layout } = layOut(shown);
  const boxes = boxesOf(layout, frame);
  const boxOf = (index: number | undefined): Box | undefined => boxes.get(index ?? -1);
  const wrong = explainer.conclusion?.read.index;
  const looks = operations.map((operation, rank) => ({
    label: labelOf(operation, explainer),
    rank,
    times: explainer.times,
    isWrong: operation.index === wrong,
    href: report === null ? null : `${report}#timeline${report && `?operation=${operation.index}`}`,
  }));
  const bars = operations.map((operation, rank) =>
    barMarkup(operation, boxOf(operation.index) as Box, looks[rank] as BarLook),
  );
  const brought = broughtBy(sent);
  const markPlace = (index: number): number => frame.gutter + (layout.marks[index] ?? 0);
  const marks = [
    ...steps.map((step, index) =>
      stepMarkup(step, markPlace(index), brought.has(momentOf(step)) ? undefined : boxOf(step.write), frame),
    ),
    ...turns.map((turn, index) => turnMarkup(turn, markPlace(steps.length + index), frame)),
  ];
  const arrows = relationArrows(anomaly, operations, boxes);
  const { width, bottom } = frame;
  const svg = html`<svg
    class="figure${width <= SHRINKABLE && ' shrinks'}"
    viewBox="0 0 ${round(width)} ${bottom + 30}"
    width="${round(width)}"
    height="${bottom + 30}"
    role="group"
    aria-label="${`The operations of this anomaly along time: ${operations.map((operation) => `${actorOf(operation)} ${labelOf(operation, explainer)}`).join('; ')}`.slice(0, 600)}"
  >
    ${faultBands(faults, frame)} ${rows.map((who) => rowMarkup(who, frame))} ${axis(layout, frame)}
    ${sent.map((one) => messageMarkup(one, boxOf, frame))} ${marks} ${arrows.map(arrowMarkup)} ${bars}
    ${arrows.map(badgeMarkup)}
  </svg>`;
  return {
    svg,
    legend: diagramLegend(signsOf(sent, steps, turns), unsaid),
    narrow: narrowDiagram(anomaly, operations, looks),
  };
}

/**
 * Renders a picture with its legend, or the narrow one where the screen is.
 * @param label name of the picture for screen readers
 */
export function diagramMarkup({ svg, legend, narrow }: AnomalyDiagram, label: string): Markup {
  return html`<div class="wide">
      <div class="scroll picture" tabindex="0" role="group" aria-label="${label}">${svg}</div>
      ${legend}
    </div>
    <div class="narrow">${narrow}</div>`;
}

function shownIn(
  anomaly: Anomaly,
  history: History,
  { groundTruth = new Map(), metrics = [], messages = [] }: Omit<DiagramScene, 'report'>,
): Shown | undefined {
  const explainer = new Explainer(anomaly, history);
  const operations = [...explainer.operations].sort((a, b) => a.index - b.index);
  const steps = replicaSteps(operations, groundTruth);
  const turns = leaderTurns(operations, steps, metrics);
  const actors = operations.map(actorOf);
  const least = new Set([...actors, ...replicaRows([...steps, ...turns].map(({ node }) => node))]);
  if (operations.length === 0 || least.size > MAX_ROWS) return undefined;
  const { sent, unsaid } = shownMessages(operations, steps, messages, explainer.keys);
  const nodes = [...[...steps, ...turns].map(({ node }) => node), ...sent.flatMap(nodesOf)];
  const all = new Set([...actors, ...replicaRows(nodes)]);
  const rows = [...(all.size > MAX_ROWS ? least : all)];
  return {
    explainer,
    operations,
    steps,
    turns,
    sent: sent.filter(({ from, to }) => rows.includes(from) && rows.includes(to)),
    unsaid,
    rows,
    faults: faultRows(operations, history),
  };
}

function layOut({ explainer, operations, steps, turns, sent, rows, faults }: Shown): {
  readonly frame: Frame;
  readonly layout: IntervalLayout;
} {
  const layout = layoutIntervals(operations, {
    widthOf: (operation) => columns(labelOf(operation, explainer)) * CHARACTER + 2 * PAD,
    rowOf: actorOf,
    marks: [...steps, ...turns].map(({ at, node, text }) => ({
      ns: at,
      row: replicaRow(node),
      width: columns(text) * CHARACTER + 24,
    })),
    gapOf: (ns) => 20 + Math.min(44, 12 * Math.log10(1 + ns / 1e6)),
  });
  const gutter = Math.max(...rows.map(columns), ...faults.map(({ kind }) => columns(kind))) * CHARACTER + 22;
  const top = TOP + faults.length * STRIP + (faults.length > 0 ? 8 : 0);
  const places = new Map(steps.map((step, index) => [momentOf(step), gutter + (layout.marks[index] ?? 0)]));
  const spread = spreadMoments(
    layout,
    sent.flatMap(({ message: { sentAt, arrivedAt = sentAt } }) => [sentAt, arrivedAt]),
  );
  const frame: Frame = {
    gutter,
    width: gutter + layout.width + RIGHT,
    bottom: top + rows.length * ROW + 8,
    x: (ns) => gutter + placeOf(layout, ns),
    sent: (ns) => gutter + (spread.get(ns) ?? soonAfter(layout, ns)),
    y: (row) => (rows.includes(row) ? top + (rows.indexOf(row) + 0.5) * ROW : undefined),
    step: (step) => places.get(momentOf(step)),
    moment: explainer.times.instant,
    rank: (ns) => Math.max(0, operations.filter(({ invokedAt }) => invokedAt <= ns).length - 1),
  };
  return { frame, layout };
}

function labelOf(operation: Operation, { keys }: Explainer): string {
  const what = truncate(whatOf(operation, { length: 16, keys }), 60);
  const { node, final } = operation;
  return node === undefined || final ? what : `${what} at ${showName(node, 12)}`;
}

/** Returns the names of replicas' rows, each once, sorted by number. */
function replicaRows(nodes: readonly string[]): string[] {
  return [...new Set(nodes)].sort(compareNames).map(replicaRow);
}

/** Distance in pixels at which a time after all others is drawn from the last one. */
const REACH = 16;

/** Returns the position of a time. Times after the last one are drawn close to it. */
function soonAfter(layout: IntervalLayout, ns: number): number {
  const last = layout.scale.at(-1);
  return last && ns > last.ns ? last.at + REACH : placeOf(layout, ns);
}

function rowMarkup(who: string, { gutter, width, y }: Frame): Markup {
  const middle = y(who) ?? 0;
  return html`<line class="row" x1="${gutter - 8}" y1="${middle}" x2="${round(width)}" y2="${middle}" /><text
      class="who"
      x="${gutter - 16}"
      y="${middle + 4}"
      text-anchor="end"
      >${who}</text
    >`;
}

/** Draws times below the picture, as many as there is room for. */
function axis({ scale }: IntervalLayout, { gutter, bottom, moment }: Frame): Markup[] {
  let free = -Infinity;
  let last = '';
  return scale.flatMap(({ ns, at }) => {
    const x = gutter + at;
    const label = moment(ns);
    const half = (label.length * 6.4) / 2;
    // Two times with the same label would look like one time at two places.
    if (x - half < free || label === last) return [];
    free = x + half + 8;
    last = label;
    return [
      html`<line class="tick" x1="${round(x)}" y1="${bottom}" x2="${round(x)}" y2="${bottom + 5}" /><text
          class="tick"
          x="${round(x)}"
          y="${bottom + 19}"
          text-anchor="middle"
          >${label}</text
        >`,
    ];
  });
}
