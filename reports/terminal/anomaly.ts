// Draws an anomaly in the terminal: a table of its operations, a timeline, and the dependency cycle of its transactions.

import { Explainer } from '../../src/api/explainer.js';
import { actorOf, describeOperation, formatOperation } from '../../src/history/describe.js';
import type { Operation } from '../../src/history/operation.js';
import { layoutIntervals } from '../diagram/interval-layout.js';
import { dependencyMeanings, shortestCycle, transactionName } from '../model/anomalies.js';
import { present } from '../model/phrases.js';
import { indent, pad, Terminal, widthOf } from './text.js';

const MAX_TIMELINE_ROWS = 8;
const MAX_TABLE_ROWS = 12;
const MARGIN = '    ';

/** Returns the operations of an anomaly in order of invocation. */
const inOrder = ({ operations }: Explainer): Operation[] => operations.toSorted((a, b) => a.index - b.index);

/** Lists the operations of an anomaly, one per line. */
export function operationsTable(explainer: Explainer, terminal: Terminal): string[] {
  const { dim, cyan, green, red, yellow } = terminal.palette;
  const operations = inOrder(explainer);
  const rows = operations.slice(0, MAX_TABLE_ROWS).map((operation) => {
    const { actor, summary, outcome, time, node, source } = describeOperation(operation, explainer.times);
    return [
      dim(time),
      present([transactionName(explainer.anomaly, operation), actor]).join('  '),
      cyan(summary),
      { ok: green, fail: red, info: yellow }[operation.type](outcome),
      node && dim(`at ${node}`),
      source && dim(source),
    ];
  });
  const omitted = operations.length - MAX_TABLE_ROWS;
  return [...terminal.table(rows, MARGIN), ...(omitted > 0 ? [MARGIN + dim(`… and ${omitted} more`)] : [])];
}

/**
 * Draws the operations of an anomaly in the right order, but not to scale. Returns nothing if they do not fit.
 *
 *     client 1  ├─ write x=9 ─┤
 *     client 3                  ├─ write x=17 ─┤ ├─ read x=9 ─┤
 */
export function timelineLines(explainer: Explainer, { palette, width }: Terminal): string[] {
  const { anomaly, operations, keys } = explainer;
  const actors = [...new Set(inOrder(explainer).map(actorOf))];
  if (operations.length < 2 || actors.length > MAX_TIMELINE_ROWS) return [];
  const gutter = Math.max(...actors.map(widthOf)) + 2;
  const named = (operation: Operation, label: string): string =>
    present([transactionName(anomaly, operation), label]).join(': ');
  const full = (operation: Operation): string =>
    named(operation, formatOperation(operation, { length: 12, keys }));
  const abbreviated = (operation: Operation): string =>
    named(operation, formatOperation(operation, { length: 8, keys }).replace(/^([rw])(?:ead|rite) /, '$1 '));
  const nameOnly = (operation: Operation): string =>
    transactionName(anomaly, operation) ?? abbreviated(operation);

  for (const labelOf of [full, abbreviated, nameOnly]) {
    const layout = layoutIntervals(operations, {
      widthOf: (operation) => widthOf(labelOf(operation)) + 5,
      gapOf: (ns) => (ns > 50e6 ? 3 : 2),
    });
    if (MARGIN.length + gutter + layout.width + 1 > width) continue;
    return actors.map((actor) => {
      let row = '';
      for (const { operation, start, end, open } of layout.intervals) {
        if (actorOf(operation) !== actor) continue;
        const label = labelOf(operation);
        const paint = { ok: palette.cyan, fail: palette.red, info: palette.yellow }[operation.type];
        const line = '─'.repeat(Math.max(1, end - start - 4 - widthOf(label)));
        row = `${pad(row, start)}├─ ${paint(label)} ${line}${open ? '?' : '┤'}`;
      }
      return MARGIN + palette.dim(pad(actor, gutter)) + row;
    });
  }
  return [];
}

/** Prints the dependency cycle of transactions with a legend: `T1 –rw→ T2 –rw→ T1`. Other anomalies have none. */
export function cycleLines(explainer: Explainer, terminal: Terminal): string[] {
  const cycle = shortestCycle(explainer.anomaly.relations) ?? [];
  const names = cycle.map(({ from }) => {
    const operation = explainer.operation(from);
    return operation && transactionName(explainer.anomaly, operation);
  });
  if (cycle.length === 0 || names.includes(undefined)) return [];
  const path = cycle.map(({ reason }, index) => `${names[index]} –${reason}→ `).join('');
  const legend = [...new Set(cycle.map(({ reason }) => reason))].map(
    (reason) => `A –${reason}→ B: ${dependencyMeanings[reason]}`,
  );
  return indent([
    ...terminal.paragraphs([`Cycle: ${path}${names[0]}`]),
    ...terminal.paragraphs(legend, terminal.palette.dim),
  ]);
}
