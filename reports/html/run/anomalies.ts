// The sections of a run's report that explain its anomalies, each with its diagrams, operations and log lines.

import type { Anomaly } from '../../../src/api/anomaly.js';
import { Explainer } from '../../../src/api/explainer.js';
import { showName, showText } from '../../../src/base/escape.js';
import { formatCount, timeFormat } from '../../../src/base/format.js';
import { describeOperation } from '../../../src/history/describe.js';
import type { Operation } from '../../../src/history/operation.js';
import type { RunRecord } from '../../../src/run/record.js';
import { MAX_DIAGRAMS, replicaSteps, type Scene, sceneOf } from '../../diagram/scene.js';
import {
  type AnomalyGroup,
  anomalyGroups,
  describeViolated,
  explainAnomaly,
  isClaimed,
  severityOf,
  transactionName,
} from '../../model/anomalies.js';
import { describeFaultsDuring } from '../../model/faults.js';
import {
  describeConcurrentLeaders,
  describeRollbacks,
  logsDuring,
  type Rollback,
  rollbacksIn,
} from '../../model/logs.js';
import { capitalize, present } from '../../model/phrases.js';
import { similarExperiment } from '../../model/similar-experiment.js';
import { operationClass } from '../base/colors.js';
import {
  code,
  collapsible,
  isolated,
  list,
  omittedNote,
  operationLink,
  paragraph,
  section,
  sentenceMarkup,
  table,
  timeLink,
} from '../base/components.js';
import { type Content, html, Markup, tag } from '../base/markup.js';
import { reasonClass } from '../diagram/arrows.js';
import { cycleDiagram } from '../diagram/cycle.js';
import { linearizationMarkup } from '../diagram/linearization.js';
import { diagramMarkup, drawAnomaly } from '../diagram/space-time.js';

/** Maximum number of anomalies of each kind that get at least a sentence. */
const MAX_LISTED = 20;
const MAX_OPERATIONS = 40;
const MAX_LOG_LINES = 10;

/** A run with the data that all of its anomalies share. */
interface Context {
  readonly run: RunRecord;
  readonly scene: Scene;
  readonly rollbacks: readonly Rollback[];
}

const contextOf = (run: RunRecord): Context => ({
  run,
  scene: sceneOf(run),
  rollbacks: rollbacksIn(run.logs ?? []),
});

/** Renders the anomalies that violate claims. All kinds but the first are collapsed. */
export function claimedAnomaliesSection(run: RunRecord): Content {
  const [first, ...rest] = anomalyGroups(run.verdict).filter(isClaimed);
  if (!first) return false;
  const context = contextOf(run);
  const others = rest.map((group) => collapsedGroup(group, context, false));
  return section('anomalies', 'Anomalies', groupMarkup(first, context), others, experimentHint(first, run));
}

/** Renders the anomalies that no claim forbids, or states that the run has no anomalies at all. */
export function otherAnomaliesSection(run: RunRecord): Content {
  const groups = anomalyGroups(run.verdict);
  const [first] = groups;
  if (!first) return section('anomalies', 'Anomalies', paragraph('No anomalies were found.', 'empty'));
  const unclaimed = groups.filter((group) => !isClaimed(group));
  if (unclaimed.length === 0) return false;
  const context = contextOf(run);
  return section(
    'observed',
    'Other anomalies',
    paragraph(
      `These anomalies violate guarantees that were not ${run.verdict.requested ? 'required' : 'claimed'}.`,
      'lead',
    ),
    unclaimed.map((group) => collapsedGroup(group, context, group === first)),
    !isClaimed(first) && experimentHint(first, run),
  );
}

function experimentHint({ anomaly }: AnomalyGroup, run: RunRecord): Content {
  const command = similarExperiment(run, anomaly.kind);
  return (
    command &&
    paragraph(['To see this kind of anomaly step by step in a small simulation, run ', code(command)], 'lead')
  );
}

function collapsedGroup(group: AnomalyGroup, context: Context, open: boolean): Markup {
  const { headline } = explainAnomaly(group.anomaly, context.run.history);
  const summary = html`<strong>${headline}</strong> ${describeViolated(group)}`;
  return collapsible(summary, groupMarkup(group, context), { className: 'folded', open });
}

function groupMarkup(group: AnomalyGroup, context: Context): Markup {
  const { anomaly, anomalies, count } = group;
  const { verdict, history } = context.run;
  const tags = [
    tag('span', { class: 'chip' }, capitalize(severityOf(group, verdict))),
    tag('span', {}, describeViolated(group)),
    count > 1 && tag('span', {}, `smallest of ${formatCount(count)}`),
  ];
  const drawn = anomalies.slice(1, MAX_DIAGRAMS).map((other) => anomalyMarkup(other, context));
  const listed = anomalies.slice(MAX_DIAGRAMS, MAX_LISTED + 1).map((other) => {
    const { headline, sentence } = explainAnomaly(other, history);
    return html`<strong>${headline}.</strong> ${sentenceMarkup(sentence)} ${timelineLink(other, 'show')}`;
  });
  const shown = drawn.length + listed.length;
  const summary =
    shown === count - 1
      ? `${formatCount(shown)} more`
      : `${formatCount(shown)} more of ${formatCount(count)}`;
  return tag(
    'section',
    { id: `anomaly-${anomaly.kind}`, class: `group ${isClaimed(group) ? 'failed' : 'observed'}` },
    anomalyMarkup(anomaly, context, paragraph(tags, 'tags')),
    shown > 0 && collapsible(summary, [drawn, list('ul', 'brief', listed)], { className: 'more' }),
  );
}

const timelineLink = ({ operations }: Anomaly, className: string): Markup =>
  tag(
    'a',
    { class: className, href: '#timeline', 'data-operations': operations.join(' ') },
    'Show in timeline',
  );

function anomalyMarkup(anomaly: Anomaly, context: Context, tags?: Content): Markup {
  const { run, scene, rollbacks } = context;
  const { history } = run;
  const { headline, sentence, order, relations } = explainAnomaly(anomaly, history);
  const explainer = new Explainer(anomaly, history);
  const { operations, times } = explainer;
  const diagram = drawAnomaly(anomaly, history, scene);
  const leaders = describeConcurrentLeaders(operations, scene.metrics, history.faults, times.instant);
  const dependencies = relations.map(({ relation, reason }) =>
    tag(
      'li',
      { class: reasonClass(relation.reason) },
      tag('span', { class: 'reason' }, relation.reason),
      tag('span', {}, sentenceMarkup(reason)),
    ),
  );
  return tag(
    'article',
    { class: 'anomaly' },
    tag(
      'div',
      { class: 'top' },
      tag('div', {}, tag('h3', {}, headline), tags),
      timelineLink(anomaly, 'button show'),
    ),
    paragraph(sentenceMarkup(sentence), 'narrative'),
    paragraph(describeFaultsDuring(operations, history), 'note'),
    paragraph(leaders && tag('strong', {}, leaders), 'note'),
    paragraph(describeRollbacks(operations, rollbacks, times.instant), 'note'),
    diagram && diagramMarkup(diagram, 'Diagram of the anomaly'),
    logExcerpt(operations, context),
    order && paragraph(sentenceMarkup(order), 'order'),
    operationsMarkup(explainer),
    linearizationMarkup(explainer),
    cycleDiagram(anomaly, history),
    dependencies.length > 0 &&
      collapsible('Dependencies', tag('ol', {}, dependencies), { className: 'dependencies', open: true }),
  );
}

/** Renders what the nodes logged during an anomaly, which often reveals its cause. */
function logExcerpt(
  operations: readonly Operation[],
  { run: { history, logs = [] }, scene }: Context,
): Content {
  const until = Math.max(0, ...replicaSteps(operations, scene.groundTruth).map(({ time }) => time));
  const { lines, omitted } = logsDuring(operations, logs, { until, limit: MAX_LOG_LINES });
  const { instant } = timeFormat([history.endedAt]);
  const items = lines.map(
    ({ node, time, text }) =>
      html`${timeLink(time, instant(time), 'when')}
        <b>${showName(node, 20)}</b> ${isolated(showText(text, 200))}`,
  );
  const content = [list('ol', undefined, items), omittedNote(omitted, 'more in the logs')];
  return (
    lines.length > 0 && collapsible('Logs from this time', content, { className: 'log-excerpt', open: true })
  );
}

function operationsMarkup({ anomaly, operations, times }: Explainer): Content {
  const hasSource = operations.some(({ source }) => source);
  const rows = operations
    .toSorted((a, b) => a.index - b.index)
    .slice(0, MAX_OPERATIONS)
    .map((operation) => {
      const { actor, summary, outcome, time, node, source } = describeOperation(operation, times);
      return present([
        tag('span', { class: 'when' }, time),
        present([transactionName(anomaly, operation), actor]).join(' · '),
        operationLink(operation.index, summary, `op ${operationClass(operation)}`),
        tag('span', { class: `outcome ${operation.type}` }, outcome),
        isolated(node),
        hasSource && isolated(source),
      ]);
    });
  const header = present(['Time', 'Process', 'Operation', 'Outcome', 'Node', hasSource && 'Source']);
  return [
    table('Operations of the anomaly', header, rows, 'operations'),
    omittedNote(operations.length - MAX_OPERATIONS),
  ];
}
