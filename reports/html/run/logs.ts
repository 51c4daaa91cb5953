import { parseLogRecord, parseOmittedLines } from '../../../src/api/node-log.js';
import { showName, showText } from '../../../src/base/escape.js';
import { pluralize } from '../../../src/base/format.js';
import type { Operation } from '../../../src/history/operation.js';
import type { NodeLog } from '../../../src/run/record.js';
import { isForPrograms, type LogLine, logLines, takenBackByNode, takenBackIn } from '../../model/logs.js';
import { html, type Markup } from '../base/markup.js';

/** Number of lines that the page contains of a log: the first, the last, and in between those around anomalies. */
const FIRST = 400;
const LAST = 400;
const AROUND = 400;
/** Nanoseconds before and after an operation of an anomaly for which log lines are kept. */
const AROUND_NS = 200e6;
const MAX_LINE = 300;

/**
 * Renders the logs of the nodes, each line with its time where it has one, so that the page's script can link it to the
 * timeline.
 * @param about operations of anomalies; lines from their time are kept even in long logs
 */
export function logsSection(logs: readonly NodeLog[] = [], about: readonly Operation[] = []): Markup | false {
  const told = logs.filter(({ text }) => text.trim() !== '');
  if (told.length === 0) return false;
  const spans = about.map(({ invokedAt, endedAt }): Span => {
    const until = Number.isFinite(endedAt) ? endedAt : invokedAt;
    return [invokedAt - AROUND_NS, until + AROUND_NS];
  });
  return html`<section id="logs">
    <h2>Logs</h2>
    <p class="search">
      <label
        >Search the logs <input type="search" id="log-search" autocomplete="off" spellcheck="false"
      /></label>
      <span id="log-count" role="status"></span>
    </p>
    <p class="lead">Lines from the visible part of the timeline are marked. Click a time to show it there.</p>
    ${takenBackByNode(takenBackIn(told)).map((sentence) => html`<p class="taken-back">${sentence}</p>`)}
    ${told.map((log) => logMarkup(log, spans))}
  </section>`;
}

/** A range of time in nanoseconds. */
type Span = readonly [from: number, to: number];

function logMarkup(log: NodeLog, spans: readonly Span[]): Markup {
  // Metrics are shown in the timeline instead.
  const lines = logLines(log).filter(({ text }) => parseLogRecord(text)?.type !== 'metrics');
  const node = showName(log.node, 40);
  const count = lines.reduce((sum, { text }) => sum + (parseOmittedLines(text) || 1), 0);
  return html`<details class="log" data-node="${node}">
    <summary>${node}: ${pluralize(count, 'line')}</summary>
    <ol tabindex="0" aria-label="Log of ${node}">
      ${shownOf(lines, spans).map((line) =>
        typeof line === 'number'
          ? html`<li class="empty">… ${pluralize(line, 'line')} left out …</li>`
          : lineMarkup(line),
      )}
    </ol>
  </details>`;
}

/** Returns the lines to show, with the number of lines left out in each gap. */
function shownOf(lines: readonly LogLine[], spans: readonly Span[]): (LogLine | number)[] {
  const shown: (LogLine | number)[] = [];
  let leftOut = 0;
  let around = 0;
  const isAround = ({ at = NaN }: LogLine): boolean =>
    around < AROUND && spans.some(([from, to]) => at >= from && at <= to) && around++ < AROUND;
  for (const [place, line] of lines.entries()) {
    const missing = parseOmittedLines(line.text);
    const isShown = place < FIRST || place >= lines.length - LAST || isAround(line);
    if (missing > 0 || !isShown) {
      leftOut += missing || 1;
      continue;
    }
    if (leftOut > 0) shown.push(leftOut);
    leftOut = 0;
    shown.push(line);
  }
  if (leftOut > 0) shown.push(leftOut);
  return shown;
}

function lineMarkup(line: LogLine): Markup {
  const { at, text } = line;
  const words = html`<bdi ${isForPrograms(line) && html`class="program"`}>${showText(text, MAX_LINE)}</bdi>`;
  if (at === undefined) return html`<li>${words}</li>`;
  return html`<li>
    <a class="when" href="#timeline" data-time="${at}">${(at / 1e9).toFixed(3)} s</a>
    ${words}
  </li>`;
}
