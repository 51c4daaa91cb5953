import type { Anomaly } from '../../../src/api/anomaly.js';
import { Explainer } from '../../../src/api/explainer.js';
import { showName, showText } from '../../../src/base/escape.js';
import { formatCount, pluralize, timeFormat } from '../../../src/base/format.js';
import { describeOperation } from '../../../src/history/describe.js';
import type { History } from '../../../src/history/operation.js';
import type { RunRecord } from '../../../src/run/record.js';
import { PICTURED, replicaSteps, type Scene, sceneOf } from '../../diagram/scene.js';
import {
  type AnomalyExplanation,
  type AnomalyGroup,
  anomalyGroups,
  explainAnomaly,
} from '../../model/anomalies.js';
import { meanwhile } from '../../model/faults.js';
import { inSentence, titleOf } from '../../model/guarantees.js';
import { logsDuring, rivalLeaders, takenBackAmong } from '../../model/logs.js';
import { similarExperiment } from '../../model/similar-experiment.js';
import { sentenceMarkup } from '../base/components.js';
import { html, type Markup } from '../base/markup.js';
import { reasonClass } from '../diagram/arrows.js';
import { cycleDiagram } from '../diagram/cycle.js';
import { operationClass } from '../diagram/frame.js';
import { linearizationMarkup } from '../diagram/linearization.js';
import { diagramMarkup, drawAnomaly } from '../diagram/space-time.js';

/** Maximum number of anomalies of each kind that are described at least in a sentence. */
const IN_BRIEF = 20;
const MAX_OPERATIONS = 40;
const MAX_LOG_LINES = 10;

/**
 * Renders the anomalies that broke promises, by kind, with the operations that prove them; nothing where there are none.
 */
export function brokenSection(run: RunRecord): Markup | false {
  const groups = anomalyGroups(run.verdict).filter(({ claimed }) => claimed);
  const scene = sceneOf(run);
  return (
    groups.length > 0 &&
    html`<section id="anomalies">
      <h2>What happened</h2>
      ${groups.map((group, index) => (index === 0 ? groupMarkup(group, scene) : foldedGroup(group, scene, false)))}
      ${exampleMarkup(run, groups)}
    </section>`
  );
}

/** Renders the anomalies that no promise rules out, or says that there are none of any kind. */
export function observedSection(run: RunRecord): Markup | false {
  const groups = anomalyGroups(run.verdict);
  const observed = groups.filter(({ claimed }) => !claimed);
  if (groups.length === 0) {
    return html`<section id="anomalies">
      <h2>Anomalies</h2>
      <p class="empty">No contradiction was found.</p>
    </section>`;
  }
  const scene = sceneOf(run);
  return (
    observed.length > 0 &&
    html`<section id="observed">
      <h2>Other anomalies</h2>
      <p class="lead">
        These anomalies violate guarantees that were not ${scene.asked ? 'asked for' : 'promised'}.
      </p>
      ${observed.map((group, index) => foldedGroup(group, scene, index === 0 && observed.length === groups.length))}
      ${observed.length === groups.length && exampleMarkup(run, observed)}
    </section>`
  );
}

/** Says where the first kind of anomaly can be seen by itself. */
function exampleMarkup(run: RunRecord, [first]: readonly AnomalyGroup[]): Markup | false {
  const command = first && similarExperiment(run, first.anomaly.kind);
  return (
    command !== undefined &&
    html`<p class="lead">
      A small simulation shows step by step how this comes about: <code>${command}</code>
    </p>`
  );
}

const againstWords = ({ guarantees }: AnomalyGroup): string =>
  `against ${guarantees.map((guarantee) => inSentence(titleOf(guarantee))).join(' and ')}`;

/** Renders a kind of anomaly as a line that opens. */
function foldedGroup(group: AnomalyGroup, scene: Scene, isOpen: boolean): Markup {
  return html`<details class="folded" ${isOpen && html`open`}>
    <summary>
      <strong>${explainAnomaly(group.anomaly, scene.history).headline}</strong> ${againstWords(group)}
    </summary>
    ${groupMarkup(group, scene)}
  </details>`;
}

function standingOf({ claimed, isOnlyRequired }: AnomalyGroup, { asked }: Scene): string {
  if (!claimed) return 'Observed, allowed';
  if (asked) return 'Violated';
  return isOnlyRequired ? 'Required, not promised' : 'Promise broken';
}

function groupMarkup(group: AnomalyGroup, scene: Scene): Markup {
  const { anomalies, count, claimed } = group;
  const [first, ...rest] = anomalies;
  const standing = standingOf(group, scene);
  return html`<section id="anomaly-${group.anomaly.kind}" class="group ${claimed ? 'broken' : 'observed'}">
    ${
      first &&
      anomalyMarkup(
        first,
        scene,
        html`<p class="tags">
          <span class="chip">${standing}</span
          ><span>${againstWords(group)}</span
          >${count > 1 && html`<span>the smallest of ${formatCount(count)}</span>`}
        </p>`,
      )
    }
    ${
      rest.length > 0 &&
      html`<details class="more">
        <summary>
          ${rest.length === count - 1 ? `The other ${formatCount(rest.length)}` : `${formatCount(Math.min(rest.length, IN_BRIEF))} more of ${formatCount(count)}`}
        </summary>
        ${rest.slice(0, PICTURED - 1).map((anomaly) => anomalyMarkup(anomaly, scene))}
        ${
          rest.length >= PICTURED &&
          html`<ul class="brief">
            ${rest.slice(PICTURED - 1, IN_BRIEF).map((anomaly) => briefMarkup(anomaly, scene.history))}
          </ul>`
        }
      </details>`
    }
  </section>`;
}

function anomalyMarkup(anomaly: Anomaly, scene: Scene, tags?: Markup): Markup {
  const { history } = scene;
  const explanation = explainAnomaly(anomaly, history);
  const explainer = new Explainer(anomaly, history);
  const diagram = drawAnomaly(anomaly, history, scene);
  const during = meanwhile(explainer.operations, history);
  const rivals = rivalLeaders(explainer.operations, scene.metrics, history.faults, explainer.times.instant);
  const takenBack = takenBackAmong(explainer.operations, scene.takenBack, explainer.times.instant);
  const indexes = anomaly.operations.join(' ');
  return html`<article class="anomaly">
    <div class="top">
      <div>
        <h3>${explanation.headline}</h3>
        ${tags}
      </div>
      <a class="button show" href="#timeline" data-operations="${indexes}">Show in timeline</a>
    </div>
    <p class="story">${sentenceMarkup(explanation.sentence)}</p>
    ${during !== undefined && html`<p class="during">${during}</p>`}
    ${rivals !== undefined && html`<p class="during"><strong>${rivals}</strong></p>`}
    ${takenBack !== undefined && html`<p class="during">${takenBack}</p>`}
    ${diagram && diagramMarkup(diagram, 'Picture of the anomaly')} ${logsMarkup(explainer, scene)}
    ${explanation.order && html`<p class="order">${sentenceMarkup(explanation.order)}</p>`}
    ${operationsTable(anomaly, history)} ${linearizationMarkup(anomaly, history)}
    ${cycleDiagram(anomaly, history)} ${argumentMarkup(explanation)}
  </article>`;
}

/** Renders what the nodes logged at that time, which often shows the cause. */
function logsMarkup({ operations }: Explainer, { history, logs, groundTruth }: Scene): Markup | false {
  const until = Math.max(0, ...replicaSteps(operations, groundTruth).map(({ at }) => at));
  const { lines, left } = logsDuring(operations, logs, { until, most: MAX_LOG_LINES });
  if (lines.length === 0) return false;
  const times = timeFormat([history.endedAt]);
  return html`<details class="said" open>
    <summary>Logs from this time</summary>
    <ol>
      ${lines.map(
        ({ node, at, text }) =>
          html`<li>
            <a class="when" href="#timeline" data-time="${at}">${times.instant(at)}</a>
            <b>${showName(node, 20)}</b> <bdi>${showText(text, 200)}</bdi>
          </li>`,
      )}
    </ol>
    ${left > 0 && html`<p class="empty">and ${pluralize(left, 'more line')} in the logs</p>`}
  </details>`;
}

function briefMarkup(anomaly: Anomaly, history: History): Markup {
  const { headline, sentence } = explainAnomaly(anomaly, history);
  return html`<li>
    <strong>${headline}.</strong> ${sentenceMarkup(sentence)}
    <a class="show" href="#timeline" data-operations="${anomaly.operations.join(' ')}">Show in timeline</a>
  </li>`;
}

function argumentMarkup({ relations }: AnomalyExplanation): Markup | false {
  return (
    relations.length > 0 &&
    html`<details class="argument" open>
      <summary>The argument, step by step</summary>
      <ol>
        ${relations.map(
          ({ relation, reason }) =>
            html`<li class="${reasonClass(relation.reason)}">
              <span class="reason">${relation.reason}</span><span>${sentenceMarkup(reason)}</span>
            </li>`,
        )}
      </ol>
    </details>`
  );
}

function operationsTable(anomaly: Anomaly, history: History): Markup {
  const { operations, times } = new Explainer(anomaly, history);
  const sorted = [...operations].sort((a, b) => a.index - b.index);
  const isFromFile = sorted.some(({ source }) => source);
  return html`<div class="scroll" tabindex="0" role="group" aria-label="Operations of the anomaly">
    <table class="operations">
      <thead>
        <tr>
          <th>When</th>
          <th>Who</th>
          <th>Operation</th>
          <th>Outcome</th>
          <th>Node</th>
          ${isFromFile && html`<th>In the file</th>`}
        </tr>
      </thead>
      <tbody>
        ${sorted.slice(0, MAX_OPERATIONS).map((operation) => {
          const {
            actor: who,
            summary: what,
            outcome,
            time: when,
            node: where,
            source: place,
          } = describeOperation(operation, times);
          const name = operation.type === 'ok' ? operationClass(operation.f) : operation.type;
          return html`<tr data-operation-row="${operation.index}">
            <td class="when">${when}</td>
            <td>${who}</td>
            <td>
              <a class="op ${name}" href="#timeline" data-operation="${operation.index}"
                ><bdi>${what}</bdi></a
              >
            </td>
            <td class="outcome ${operation.type}">${outcome}</td>
            <td>${where}</td>
            ${isFromFile && html`<td>${place}</td>`}
          </tr>`;
        })}
      </tbody>
    </table>
    ${sorted.length > MAX_OPERATIONS && html`<p class="empty">and ${sorted.length - MAX_OPERATIONS} more</p>`}
  </div>`;
}
