import type { Plan } from '../../../src/api/plan.js';
import { groupBy } from '../../../src/base/collections.js';
import { showName, showText } from '../../../src/base/escape.js';
import { formatCount, formatDuration, pluralize, timeFormat } from '../../../src/base/format.js';
import { describeFaultFailure } from '../../../src/check/pipeline/evidence.js';
import { showValue } from '../../../src/history/describe.js';
import type { Value } from '../../../src/history/event.js';
import type { History } from '../../../src/history/operation.js';
import type { RunRecord } from '../../../src/run/record.js';
import { figureWords } from '../../model/activity.js';
import { describeFault, describeOtherAction } from '../../model/faults.js';
import { type Content, html, type Markup } from '../base/markup.js';
import { faultClass } from '../diagram/frame.js';

const MAX_FAULTS = 500;
/** Fields of the environment that have rows of their own. */
const saidAbove = new Set(['cluster', 'historyHash', 'figures']);
const MAX_ROWS = 200;

/** Renders how the run was made: options, network, faults and environment. */
export function runSection(run: RunRecord): Markup {
  const { plan, history } = run;
  return html`<section id="run">
    <h2>${plan ? 'The run' : 'The history'}</h2>
    <details class="folded">
      <summary><strong>${plan ? 'Options and environment' : 'File'}</strong></summary>
      <div class="cards">
        ${plan && card(`Options of ${showName(plan.target)}`, valueRows(plan.options))}
        ${plan && card('Places', placeRows(plan))}
        ${plan && card(`Workload ${showName(plan.workload)}`, workloadRows(plan))}
        ${plan && run.clusterKind !== 'docker' && run.clusterKind !== 'processes' && card('Simulated network and disks', networkRows(plan))}
        ${card(
          'Messages and latencies',
          figureWords(run).map(({ name, value }) => [name, value]),
        )}
        ${card(plan ? 'Environment' : 'File', environmentRows(run))}
      </div>
    </details>
    ${(plan !== undefined || history.faults.length > 0) && faultsPart(run)} ${otherActions(history)}
  </section>`;
}

function faultsPart({ history, verdict }: RunRecord): Markup {
  const failed = verdict.faults.map((fault) => {
    const words = describeFaultFailure(fault);
    return words !== undefined && html`<p class="lead">${words}</p>`;
  });
  if (history.faults.length === 0) {
    return html`<h3>Faults</h3>
      <p class="empty">No faults were injected.</p>
      ${failed}`;
  }
  return html`${failed}
    <details class="folded">
      <summary>
        <strong>Faults</strong>
        ${verdict.faults.map(({ kind, injected }) => `${showText(kind, 30)} ${formatCount(injected)}×`).join(', ')}
      </summary>
      <p class="lead">
        ${verdict.faults.map(({ kind, injected, operations }) => `${showText(kind, 30)}: ${formatCount(injected)} injected, during ${pluralize(operations, 'operation')}`).join('. ')}.
      </p>
      ${faultsTable(history)}
    </details>`;
}

type Row = readonly [string, Content];

function card(title: string, rows: readonly Row[]): Markup | false {
  return (
    rows.length > 0 &&
    html`<div class="card">
      <h3>${title}</h3>
      <dl>
        ${rows.slice(0, MAX_ROWS).map(
          ([name, value]) =>
            html`<div>
              <dt>${name}</dt>
              <dd>${value}</dd>
            </div>`,
        )}
      </dl>
    </div>`
  );
}

function valueRows(values: { readonly [name: string]: Value | undefined }): Row[] {
  return Object.entries(values).flatMap(([name, value]): Row[] =>
    value === undefined
      ? []
      : [
          [
            showName(name),
            html`<bdi>${typeof value === 'string' ? showText(value, 120) : showValue(value, 120)}</bdi>`,
          ],
        ],
  );
}

function workloadRows(plan: Plan): Row[] {
  const { settings, bugs, clients, operationTimeoutMs, minEvidence, quiescenceMs } = plan;
  return [
    ['clients', clients.length],
    ['operations per second', formatCount(settings.rate)],
    ['operation timeout', formatDuration(operationTimeoutMs * 1e6)],
    ['pause before final reads', formatDuration(quiescenceMs * 1e6)],
    ['chances needed for a verdict', minEvidence],
    ...(plan.containerMemoryMb === undefined
      ? []
      : [['memory of a container', `${plan.containerMemoryMb} MB`] as const]),
    ...(plan.required
      ? [['required guarantees', plan.required.map((name) => showText(name, 40)).join(', ')] as const]
      : []),
    ...valueRows(settings.workloadOptions),
    ['planted bugs', bugs.length > 0 ? bugs.map((bug) => showName(bug)).join(', ') : 'none'],
  ];
}

/** Returns the nodes of each place, and the time that messages take between two places. */
function placeRows({ regions }: Plan): Row[] {
  if (!regions) return [];
  const byPlace = groupBy(Object.entries(regions.nodes), ([, place]) => place);
  const names = [...byPlace.keys()];
  return [
    ...[...byPlace].map(([place, nodes]): Row => [
      showName(place),
      nodes.map(([node]) => showName(node)).join(', '),
    ]),
    ...names.flatMap((name, index) =>
      names
        .slice(index + 1)
        .map((other): Row => [
          `${showName(name)} ↔ ${showName(other)}`,
          ms(regions.distancesMs[name]?.[other] ?? 0),
        ]),
    ),
  ];
}

function networkRows({ network, disk, clocks, capacity }: Plan): Row[] {
  const percent = (chance: number): string => `${Number((chance * 100).toPrecision(3))} %`;
  const wrong = Object.entries(clocks).filter(
    ([, { offsetMs, driftPpm }]) => offsetMs !== 0 || driftPpm !== 0,
  );
  return [
    [
      'latency',
      `${showText(network.latency, 30)}, at least ${ms(network.minLatencyMs)}, mean ${ms(network.meanLatencyMs)} more`,
    ],
    ['loss', percent(network.loss)],
    ['duplication', percent(network.duplication)],
    ['reordering', network.reordering ? 'yes' : 'no'],
    ...(capacity === undefined
      ? []
      : [['capacity of a node', `${formatCount(capacity)} messages per second`] as const]),
    ['disk sync', `${ms(disk.minSyncMs)} to ${ms(disk.maxSyncMs)}`],
    [
      'clocks wrong from the start',
      wrong.length > 0
        ? wrong.map(([node, { offsetMs }]) => `${showName(node)} by ${ms(offsetMs)}`).join(', ')
        : 'none',
    ],
  ];
}

function ms(milliseconds: number): string {
  return formatDuration(milliseconds * 1e6);
}

function environmentRows({
  plan,
  clusterKind,
  history,
  historyHash,
  environment,
  runPath,
}: RunRecord): Row[] {
  const rows: (Row | false | undefined)[] = [
    plan && ['seed', html`<code>${showName(plan.seed, 80)}</code>`],
    clusterKind !== undefined && ['cluster', showText(clusterKind, 30)],
    runPath !== undefined && ['folder', html`<code>${showText(runPath, 200)}</code>`],
    [
      'history',
      `${pluralize(history.events, 'event')}, ${pluralize(history.operations.length, 'operation')}`,
    ],
    historyHash !== undefined && [
      'history sha256',
      html`<code class="hash">${showText(historyHash, 80)}</code>`,
    ],
    ...valueRows(
      Object.fromEntries(Object.entries(environment ?? {}).filter(([name]) => !saidAbove.has(name))),
    ),
  ];
  return rows.filter((row) => row !== false && row !== undefined);
}

/** Renders actions of another tool's nemesis that do not count as faults. */
function otherActions({ otherActions: others = [], endedAt }: History): Markup | false {
  if (others.length === 0) return false;
  const times = timeFormat([endedAt]);
  return html`<h3>Other actions of the nemesis</h3>
    <p class="lead">They failed, had no effect, or are not known as faults, so they do not count as such.</p>
    <ul class="other-actions">
      ${others.slice(0, MAX_ROWS).map(
        (one) =>
          html`<li>
            <span class="when">${times.range(one.from, one.to)}</span>
            <bdi>${describeOtherAction(one)}</bdi>
          </li>`,
      )}
    </ul>
    ${others.length > MAX_ROWS && html`<p class="empty">and ${formatCount(others.length - MAX_ROWS)} more</p>`}`;
}

function faultsTable({ faults, endedAt }: History): Markup {
  const times = timeFormat([endedAt]);
  return html`<div class="scroll" tabindex="0" role="group" aria-label="Faults">
    <table class="faults">
      <thead>
        <tr>
          <th>When</th>
          <th>Lasted</th>
          <th>Fault</th>
        </tr>
      </thead>
      <tbody>
        ${faults.slice(0, MAX_FAULTS).map(
          ({ kind, value, from, to }) =>
            html`<tr>
              <td class="when">${times.range(from, to)}</td>
              <td>${Number.isFinite(to) ? formatDuration(to - from) : 'never healed'}</td>
              <td>
                <span class="swatch ${faultClass(kind)}"></span><bdi>${describeFault(kind, value)}</bdi>
              </td>
            </tr>`,
        )}
      </tbody>
    </table>
    ${faults.length > MAX_FAULTS && html`<p class="empty">and ${formatCount(faults.length - MAX_FAULTS)} more</p>`}
  </div>`;
}
