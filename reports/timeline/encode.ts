import { deflateSync } from 'node:zlib';
import { showName, showText, truncate } from '../../src/base/escape.js';
import { formatOperation, keysOf, showKey } from '../../src/history/describe.js';
import type { RunRecord } from '../../src/run/record.js';
import { turningPoints } from '../model/causality.js';
import { describeOtherAction } from '../model/faults.js';
import { metricsIn } from '../model/logs.js';
import { present } from '../model/phrases.js';
import { freshFrom } from '../model/staleness.js';
import { pageCluster, pageFaults } from './cluster.js';
import { OUTCOMES, type PageData } from './data.js';
import { hasLogPositions, lagByKey, lagByPosition, staleReads } from './lag.js';
import { lanesOf } from './lanes.js';
import { Packer } from './packing.js';

/** Maximum number of keys by which the page can find an operation. */
const MAX_KEYS = 32;
const MAX_SUMMARY_LENGTH = 200;

/**
 * Encodes a run for the page's script: a JSON header followed by the operations column by column, in the order in which
 * html/app/run-data.ts reads them. The result is deflated and in base64, so no text in it can close its HTML element.
 */
export function encodePageData({
  history,
  plan,
  verdict,
  groundTruth = [],
  logs = [],
  explanation,
}: RunRecord): string {
  const { operations, faults, endedAt, otherActions = [] } = history;
  const { lanes, laneOf } = lanesOf(history, plan);
  const metrics = metricsIn(logs);
  const anomalous = new Set(
    verdict.results.flatMap(({ anomalies }) => anomalies.flatMap((anomaly) => anomaly.operations)),
  );
  const [kinds, keys, nodes, errors] = [
    new Dictionary(),
    new Dictionary(),
    new Dictionary(),
    new Dictionary(),
  ];
  const deltas = (values: readonly number[]): number[] =>
    values.map((value, index) => value - (values[index - 1] ?? 0));

  // In the columns of durations, nodes and errors, 0 stands for a missing value.
  const columns = [
    deltas(operations.map(({ index }) => index)),
    laneOf,
    operations.map(({ process }) => process),
    operations.map(({ f }) => kinds.indexOf(f)),
    operations.map(({ type }) => OUTCOMES.indexOf(type)),
    operations.map(({ index }) => Number(anomalous.has(index))),
    deltas(operations.map(({ invokedAt }) => toInteger(invokedAt))),
    operations.map(({ invokedAt, endedAt: end }) =>
      Number.isFinite(end) ? toInteger(end) - toInteger(invokedAt) + 1 : 0,
    ),
    operations.map(({ node }) => (node === undefined ? 0 : nodes.indexOf(node) + 1)),
    operations.map(({ error }) =>
      error ? errors.indexOf(showText(present([error.kind, error.text]).join(': '), 120)) + 1 : 0,
    ),
  ];
  const keyLists = operations.map((operation) => {
    const names = keysOf(operation);
    return names.length <= MAX_KEYS ? names.map((key) => keys.indexOf(key)) : [];
  });
  const summaries = operations.map((operation) =>
    truncate(formatOperation(operation, { length: 32 }), MAX_SUMMARY_LENGTH),
  );
  const actions = otherActions.map((action) => ({
    kind: 'other',
    text: describeOtherAction(action),
    from: action.from,
    to: action.to,
  }));
  const header: PageData = {
    endedAt,
    lanes,
    kinds: kinds.entries.map((f) => showName(f, 24)),
    keyNames: keys.entries.map((key) => showKey(key, 32)),
    nodes: nodes.entries.map((node) => showName(node, 24)),
    errors: errors.entries,
    faults: [...pageFaults(faults, plan), ...actions],
    cluster: plan && pageCluster(plan, metrics, groundTruth),
    lag: hasLogPositions(metrics)
      ? lagByPosition(metrics, plan?.nodes ?? [])
      : lagByKey(groundTruth, plan?.nodes ?? []),
    stale: staleReads(operations),
    turningPoints: explanation ? turningPoints(explanation) : [],
    predictedFresh: freshFrom(verdict.staleness),
  };

  const packer = new Packer();
  packer.text(JSON.stringify(header));
  packer.natural(operations.length);
  for (const column of columns) packer.column(column);
  // Most operations have exactly one key. The others are stored as 0, and their lists follow the column.
  packer.column(keyLists.map((indexes) => (indexes.length === 1 ? (indexes[0] as number) + 1 : 0)));
  for (const indexes of keyLists) {
    if (indexes.length !== 1) for (const number of [indexes.length, ...indexes]) packer.natural(number);
  }
  packer.column(summaries.map(({ length }) => length));
  packer.text(summaries.join(''));
  return deflateSync(packer.bytes).toString('base64');
}

/** Rounds a time, which in an imported history can be any number. */
const toInteger = (ns: number): number => Math.min(Number.MAX_SAFE_INTEGER - 1, Math.round(ns));

/** Assigns consecutive indexes to strings. */
class Dictionary {
  readonly entries: string[] = [];
  readonly #indexes = new Map<string, number>();

  indexOf(text: string): number {
    if (!this.#indexes.has(text)) this.#indexes.set(text, this.entries.push(text) - 1);
    return this.#indexes.get(text) as number;
  }
}
