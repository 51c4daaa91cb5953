import { deflateSync } from 'node:zlib';
import { showName, showText, truncate } from '../../src/base/escape.js';
import { formatOperation, keysOf, showKey } from '../../src/history/describe.js';
import { formatJson } from '../../src/history/json.js';
import type { RunRecord } from '../../src/run/record.js';
import { turnsOf } from '../model/causality.js';
import { metricsByPart, metricsIn } from '../model/logs.js';
import { freshFrom } from '../model/staleness.js';
import { nodeNumbers, pageActions, pageCluster, pageFaults } from './cluster.js';
import type { Columns, PageData } from './data.js';
import { lagOfPositions, replicationLag, staleReads } from './lag.js';
import { lanesOf } from './lanes.js';
import { Packer } from './packing.js';

/** Maximum number of keys of an operation that the page's key filter can find it by. */
const MAX_KEYS = 32;
const MAX_WHAT = 200;

/**
 * Encodes the history for the page's script: packed, deflated, and in base64, so that no text in it can close its HTML
 * element.
 */
export function encodePageData(run: RunRecord): string {
  return deflateSync(packPage(pageData(run))).toString('base64');
}

/**
 * Writes everything but the operations as JSON, followed by the operations column by column, as `unpackPage` reads them.
 */
function packPage({ columns, ...rest }: PageData): Uint8Array {
  const packer = new Packer();
  const { index, lane, process, f, keys, what, type, invoked, duration, node, error } = columns;
  packer.text(formatJson(rest));
  packer.natural(index.length);
  for (const column of [index, lane, process, f, type, invoked]) packer.column(column);
  // These columns use -1 for a missing value.
  for (const column of [duration, node, error]) packer.column(column.map((one) => one + 1));
  // Most operations have one key. The others are stored as 0, and their lists follow.
  packer.column(keys.map((own) => (typeof own === 'number' ? own + 1 : 0)));
  for (const own of keys)
    if (typeof own !== 'number') for (const one of [own.length, ...own]) packer.natural(one);
  packer.column(what.map((text) => text.length));
  packer.text(what.join(''));
  return packer.bytes;
}

/** Returns the history in columns. Texts are shortened and made readable. */
export function pageData({
  history,
  plan,
  verdict,
  groundTruth = [],
  logs = [],
  explanation,
}: RunRecord): PageData {
  const { operations, faults, endedAt } = history;
  const { lanes, laneOf } = lanesOf(history, plan);
  const metrics = metricsIn(logs);
  const predictedFresh = freshFrom(verdict.staleness);
  const kinds = new Dictionary((f) => showName(f, 24));
  const keys = new Dictionary((key) => showKey(key, 32));
  const nodes = new Dictionary((node) => showName(node, 24));
  const errors = new Dictionary((error) => error);
  const columns: Columns = {
    index: [],
    lane: [...laneOf],
    process: [],
    f: [],
    keys: [],
    what: [],
    type: [],
    invoked: [],
    duration: [],
    node: [],
    error: [],
  };
  let before = { index: 0, invoked: 0 };
  for (const operation of operations) {
    const { index, endedAt: ended, error } = operation;
    const invoked = whole(operation.invokedAt);
    columns.index.push(index - before.index);
    columns.invoked.push(invoked - before.invoked);
    before = { index, invoked };
    columns.duration.push(Number.isFinite(ended) ? whole(ended) - invoked : -1);
    columns.process.push(operation.process);
    columns.f.push(kinds.numberOf(operation.f));
    const about = keysOf(operation);
    const numbers = about.length <= MAX_KEYS ? about.map((key) => keys.numberOf(key)) : [];
    columns.keys.push(numbers.length === 1 ? (numbers[0] as number) : numbers);
    columns.what.push(truncate(formatOperation(operation, { length: 32 }), MAX_WHAT));
    columns.type.push({ ok: 0, fail: 1, info: 2 }[operation.type]);
    columns.node.push(operation.node === undefined ? -1 : nodes.numberOf(operation.node));
    const text =
      error && showText(error.text === undefined ? error.kind : `${error.kind}: ${error.text}`, 120);
    columns.error.push(text === undefined ? -1 : errors.numberOf(text));
  }
  const marked = new Set(verdict.results.flatMap(({ anomalies }) => anomalies.flatMap((a) => a.operations)));
  return {
    endedAt,
    lanes,
    columns,
    kinds: kinds.shown,
    keys: keys.shown,
    nodes: nodes.shown,
    errors: errors.shown,
    faults: [...pageFaults(faults, plan), ...pageActions(history)],
    marked: [...marked].sort((a, b) => a - b),
    ...(plan && { cluster: pageCluster(plan, metrics, groundTruth) }),
    lag:
      metricsByPart(metrics, 'position').size > 0
        ? lagOfPositions(metrics, nodeNumbers(plan))
        : replicationLag(groundTruth, nodeNumbers(plan)),
    stale: staleReads(operations),
    ...(explanation && { turns: turnsOf(explanation) }),
    ...(predictedFresh !== undefined && { predictedFresh }),
  };
}

/** Rounds a time; histories from elsewhere may have any numbers. */
function whole(ns: number): number {
  return Math.min(Number.MAX_SAFE_INTEGER, Math.round(ns));
}

/** Numbers texts that occur often. Texts that look alike after they are shortened stay different. */
class Dictionary {
  readonly shown: string[] = [];
  readonly #numbers = new Map<string, number>();
  readonly #show: (text: string) => string;

  constructor(show: (text: string) => string) {
    this.#show = show;
  }

  numberOf(text: string): number {
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.shown.length;
      this.#numbers.set(text, number);
      this.shown.push(this.#show(text));
    }
    return number;
  }
}
