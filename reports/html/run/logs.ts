// The section of a run's report with the logs of its nodes. html/app/logs.ts links it to the timeline.

import { parseOmittedLines } from '../../../src/api/node-log.js';
import { showName, showText } from '../../../src/base/escape.js';
import { pluralize } from '../../../src/base/format.js';
import type { Operation } from '../../../src/history/operation.js';
import type { NodeLog } from '../../../src/run/record.js';
import { timeSpanOf } from '../../model/faults.js';
import {
  isInstrumentation,
  isMetricsLine,
  type LogLine,
  logLines,
  rollbacksIn,
  summarizeRollbacks,
} from '../../model/logs.js';
import { paragraph, section, timeLink } from '../base/components.js';
import { html, Markup, tag } from '../base/markup.js';

/** Maximum number of lines included from each part of a log: its start, its end, and the times of anomalies. */
const LINES_PER_PART = 400;
/** Time before and after an anomaly's operation for which lines are included, in nanoseconds. */
const CONTEXT_NS = 200e6;
const MAX_LINE_LENGTH = 300;

/**
 * Renders the logs of all nodes, abridging long ones.
 * @param operations operations of anomalies, around which lines are included even in a long log
 */
export function logsSection(
  logs: readonly NodeLog[] = [],
  operations: readonly Operation[] = [],
): Markup | false {
  const nonempty = logs.filter(({ text }) => text.trim() !== '');
  if (nonempty.length === 0) return false;
  const spans = operations.map((operation) => timeSpanOf([operation]));
  const isNearAnomaly = ({ time = NaN }: LogLine): boolean =>
    spans.some(({ from, to }) => time >= from - CONTEXT_NS && time <= to + CONTEXT_NS);
  return section(
    'logs',
    'Logs',
    html`<p class="search">
      <label
        >Search the logs <input type="search" id="log-search" autocomplete="off" spellcheck="false"
      /></label>
      <span id="log-count" role="status"></span>
    </p>`,
    paragraph(
      'Lines in the visible part of the timeline are highlighted. Click a timestamp to show it there.',
      'lead',
    ),
    summarizeRollbacks(rollbacksIn(nonempty)).map((sentence) => paragraph(sentence)),
    nonempty.map((log) => logMarkup(log, isNearAnomaly)),
  );
}

function logMarkup(log: NodeLog, isNearAnomaly: (line: LogLine) => boolean): Markup {
  // The timeline shows the metrics.
  const lines = logLines(log).filter((line) => !isMetricsLine(line));
  const items: Markup[] = [];
  let total = 0;
  let gap = 0;
  let contextBudget = LINES_PER_PART;
  const closeGap = (): void => {
    if (gap > 0) items.push(tag('li', { class: 'empty' }, `… ${pluralize(gap, 'line')} omitted …`));
    gap = 0;
  };
  for (const [index, line] of lines.entries()) {
    // The log file may already have a gap here.
    const missing = parseOmittedLines(line.text);
    const isAtEdge = index < LINES_PER_PART || index >= lines.length - LINES_PER_PART;
    const isContext = !isAtEdge && contextBudget > 0 && isNearAnomaly(line);
    if (isContext) contextBudget--;
    total += missing || 1;
    if (missing === 0 && (isAtEdge || isContext)) {
      closeGap();
      items.push(lineMarkup(line));
    } else gap += missing || 1;
  }
  closeGap();
  const node = showName(log.node, 40);
  const summary = tag('summary', {}, `${node}: ${pluralize(total, 'line')}`);
  return tag(
    'details',
    { class: 'log', 'data-node': node },
    summary,
    tag('ol', { tabindex: 0, 'aria-label': `Log of ${node}` }, items),
  );
}

function lineMarkup(line: LogLine): Markup {
  const { time, text } = line;
  const content = tag(
    'bdi',
    { class: isInstrumentation(line) && 'instrumentation' },
    showText(text, MAX_LINE_LENGTH),
  );
  return tag(
    'li',
    {},
    time !== undefined && [timeLink(time, `${(time / 1e9).toFixed(3)} s`, 'when'), ' '],
    content,
  );
}
