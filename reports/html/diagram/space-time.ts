import type { Anomaly, Reason } from '../../../src/api/anomaly.js';
import { Explainer } from '../../../src/api/explainer.js';
import { compareNames, groupBy } from '../../../src/base/collections.js';
import { showName, showText, truncate } from '../../../src/base/escape.js';
import type { TimeFormat } from '../../../src/base/format.js';
import { actorOf, formatOperation, operationLine } from '../../../src/history/describe.js';
import type { FaultWindow, History, Operation } from '../../../src/history/operation.js';
import {
  type IntervalLayout,
  layoutIntervals,
  placeOf,
  spreadMoments,
} from '../../diagram/interval-layout.js';
import {
  type LeaderTurn,
  leaderTurns,
  type ReplicaStep,
  replicaSteps,
  type Scene,
} from '../../diagram/scene.js';
import { describeFault, faultsDuring } from '../../model/faults.js';
import { html, type Markup } from '../base/markup.js';
import {
  type Arrow,
  arrowAlong,
  arrowMarkup,
  badgeMarkup,
  type Box,
  placeBadges,
  relationArrows,
} from './arrows.js';
import { CHARACTER, columns, faultClass, type Frame, operationClass, round } from './frame.js';
import {
  broughtBy,
  diagramLegend,
  messageMarkup,
  momentOf,
  nodesOf,
  replicaRow,
  type ShownMessage,
  shownMessages,
  signsOf,
  stepMarkup,
  turnMarkup,
} from './replicas.js';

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
  const what = truncate(formatOperation(operation, { length: 16, keys }), 60);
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

/** Space on each side of a label, in pixels. */
export const PAD = 10;
const HEIGHT = 26;
/** Length by which the bar of an operation that never ended extends beyond the last time, in pixels. */
const OPEN = 20;

/** Returns the position of each bar by `Operation.index`. */
export function boxesOf({ intervals }: IntervalLayout, { gutter, y }: Frame): Map<number, Box> {
  return new Map(
    intervals.map(({ operation, start, end, open }) => {
      const middle = y(actorOf(operation)) ?? 0;
      const box = {
        left: gutter + start,
        right: gutter + end + (open ? OPEN : 0),
        top: middle - HEIGHT / 2,
        bottom: middle + HEIGHT / 2,
      };
      return [operation.index, box];
    }),
  );
}

/** The appearance of a bar. */
export interface BarLook {
  readonly label: string;
  /** Number of the step in which it appears. */
  readonly rank: number;
  readonly times: TimeFormat;
  /** True for the read that contradicts the guarantee. */
  readonly isWrong: boolean;
  /** Address that a click opens, or null. */
  readonly href: string | null;
}

/** Draws an operation from its invocation to its completion. The right end is square where it never completed. */
export function barMarkup(
  operation: Operation,
  { left, right, top }: Box,
  { label, rank, times, isWrong, href }: BarLook,
): Markup {
  const role = operation.type === 'ok' ? operationClass(operation.f) : operation.type;
  const isOpen = !Number.isFinite(operation.completedIndex);
  return html`<a
    class="bar ${role}${isWrong && ' wrong'}"
    ${href !== null && html`href="${href}"`}
    data-operation="${operation.index}"
    data-step="${rank}"
    ><title>${operationLine(operation, times)}</title
    ><rect
      x="${round(left)}"
      y="${top}"
      width="${round(right - left)}"
      height="${HEIGHT}"
      rx="${isOpen ? 3 : 6}"
    /><text x="${round(left + PAD)}" y="${top + HEIGHT / 2 + 4}">${label}</text></a
  >`;
}

/** Height of a strip of faults, in pixels. */
export const STRIP = 18;
const MAX_KINDS = 6;
const MAX_WINDOWS = 60;

/** A strip of the picture with the faults of one kind. */
export interface FaultRow {
  readonly kind: string;
  readonly windows: readonly FaultWindow[];
}

/** Returns the faults that affected some of these operations, with a strip for each kind. */
export function faultRows(operations: readonly Operation[], history: History): FaultRow[] {
  const met = faultsDuring(operations, history);
  return [...groupBy(met, ({ kind }) => kind)].slice(0, MAX_KINDS).map(([kind, windows]) => ({
    kind: truncate(showText(kind, 20), 22),
    windows: windows.slice(0, MAX_WINDOWS),
  }));
}

/** Draws the strips, and bands from them down across all rows. */
export function faultBands(rows: readonly FaultRow[], { gutter, width, bottom, x }: Frame): Markup[] {
  return rows.map(({ kind, windows }, index) => {
    const y = 10 + index * STRIP;
    const name = faultClass(kind);
    const bands = windows.map((fault) => {
      const left = x(fault.from);
      const span = Math.max(3, (Number.isFinite(fault.to) ? x(fault.to) : width) - left);
      return html`<rect
          class="band ${name}"
          x="${round(left)}"
          y="${y + 11}"
          width="${round(span)}"
          height="${bottom - y - 11}"
        /><rect class="fault ${name}" x="${round(left)}" y="${y}" width="${round(span)}" height="11" rx="3"
          ><title>${describeFault(fault.kind, fault.value)}</title></rect
        >`;
    });
    return html`<text class="kind" x="${round(gutter - 16)}" y="${y + 9}" text-anchor="end">${kind}</text
      >${bands}`;
  });
}

/** Width in pixels, that of an anomaly's text on a phone. */
const WIDTH = 324;
/** Room for the arrows at the right. */
const ARROWS = 62;
/** Distance of a client's bars from those of the next one, where there are few clients. */
const LANE = 18;
/** Maximum width of all bars together. */
const LANES = 90;
const BAR = 10;
/** Minimum distance from one operation's words to the next. */
const WORDS = 42;
/** Minimum distance from one time to the next. */
const MOMENT = 10;

/** The vertical position of an operation. */
interface Stretch {
  readonly from: number;
  readonly to: number;
}

/**
 * Draws the operations of an anomaly for a narrow screen. Time runs down, in order but not to scale; each operation is a bar
 * in the lane of its client, with its words beside it, and arrows at the right connect those that contradict each other.
 * @param looks appearance of each operation, in the same order
 */
export function narrowDiagram(
  { relations }: Anomaly,
  operations: readonly Operation[],
  looks: readonly BarLook[],
): Markup {
  const { places, height } = placesOf(operations);
  const actors = [...new Set(operations.map(actorOf))];
  const lane = Math.min(LANE, LANES / actors.length);
  const left = lane * actors.length + 12;
  const longest = Math.floor((WIDTH - ARROWS - left) / CHARACTER);
  const ranks = new Map(operations.map(({ index }, rank) => [index, rank]));
  const arrows = placeBadges(
    relations.flatMap(({ from, to, reason }, index) => {
      const [a, b] = [places.get(from), places.get(to)];
      const step = Math.max(ranks.get(from) ?? 0, ranks.get(to) ?? 0);
      return a && b ? [{ ...arcBetween(index, relations.length, a.from, b.from, reason), step }] : [];
    }),
    [],
  );
  return html`<svg
    class="figure down"
    viewBox="0 0 ${WIDTH} ${height}"
    width="${WIDTH}"
    height="${height}"
    role="group"
    aria-label="The operations of this anomaly, one below the other"
  >
    ${operations.map((operation, rank) => {
      const { label, isWrong, href, times } = looks[rank] as BarLook;
      const { from, to } = places.get(operation.index) as Stretch;
      const role = operation.type === 'ok' ? operationClass(operation.f) : operation.type;
      const x = actors.indexOf(actorOf(operation)) * lane + 2;
      return html`<a
        class="bar ${role}${isWrong && ' wrong'}"
        ${href !== null && html`href="${href}"`}
        data-operation="${operation.index}"
        data-step="${rank}"
        ><title>${operationLine(operation, times)}</title
        ><line class="row" x1="${x + BAR}" y1="${from + 7}" x2="${left - 4}" y2="${from + 7}" /><rect
          x="${x}"
          y="${from}"
          width="${Math.min(BAR, lane - 2)}"
          height="${to - from}"
          rx="4"
        /><text x="${left}" y="${from + 11}">${truncate(label, longest)}</text
        ><text class="who" x="${left}" y="${from + 26}"
          >${truncate(`${actorOf(operation)}, ${times.instant(operation.invokedAt)}`, longest)}</text
        ></a
      >`;
    })}
    ${arrows.map(arrowMarkup)} ${arrows.map(badgeMarkup)}
  </svg>`;
}

function placesOf(operations: readonly Operation[]): {
  readonly places: ReadonlyMap<number, Stretch>;
  readonly height: number;
} {
  const moments = operations
    .flatMap(({ index, completedIndex }) => [
      { index, order: index, isEnd: false },
      { index, order: completedIndex, isEnd: true },
    ])
    .sort((a, b) => a.order - b.order);
  const places = new Map<number, Stretch>();
  let [at, words] = [-MOMENT + 4, 4 - WORDS];
  for (const { index, isEnd } of moments) {
    at += MOMENT;
    const from = places.get(index)?.from;
    if (isEnd && from !== undefined) {
      at = Math.max(at, from + 2 * MOMENT);
      places.set(index, { from, to: at });
    } else {
      at = words = Math.max(at, words + WORDS);
      places.set(index, { from: at, to: at });
    }
  }
  return { places, height: Math.max(at, words + WORDS - MOMENT) + 4 };
}

/** Returns an arrow from one operation's words to another's, the later ones further out. */
function arcBetween(at: number, count: number, from: number, to: number, reason: Reason): Arrow {
  const x = WIDTH - ARROWS + 4;
  const reach = x + 24 + (38 * at) / Math.max(1, count - 1);
  const [start, end] = [
    { x, y: from + 7 + at * 2 },
    { x, y: to + 7 + at * 2 },
  ];
  return arrowAlong(at + 1, reason, [start, { x: reach, y: start.y }, { x: reach, y: end.y }, end]);
}
