import { NOT_LOOKED_FOR } from '../../../src/api/checker.js';
import type { Plan } from '../../../src/api/plan.js';
import type { GuaranteeResult } from '../../../src/api/verdict.js';
import { groupBy } from '../../../src/base/collections.js';
import { showName, showText } from '../../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../../src/base/format.js';
import { worthTelling } from '../../../src/check/pipeline/variants.js';
import { countProbes } from '../../../src/cluster/replica/probe-log.js';
import { hasTimes } from '../../../src/history/operation.js';
import { figuresList } from '../../html/figures-list.js';
import { type Content, html, type Markup } from '../../html/markup.js';
import type { RunRecord } from '../record.js';
import { activityWords } from '../words/activity.js';
import { chancesWords } from '../words/chances.js';
import { titleOf } from '../words/guarantee-words.js';
import { brokenIn, reasonsList } from './verdict-section.js';

const MAX_STATES = 30;
/** Maximum number of promises whose chances to fail are described in words. */
const MAX_IN_FULL = 4;

/**
 * Renders the evidence behind the verdict: the run in numbers, the operations that faults affected, and the chances that
 * each promise had to fail.
 */
export function evidenceSection(run: RunRecord): Markup {
  return html`<section id="evidence">
    <h2>Evidence</h2>
    ${figures(run)} ${checked(run)} ${brokenIn(run.verdict).length > 0 && reasonsList(run.verdict)}
  </section>`;
}

function checked({ verdict, ...run }: RunRecord): Markup | false {
  const { faults } = verdict;
  const { reached, never } = rareStates(run);
  const met = faults.filter(({ injected }) => injected > 0);
  const claimed = worthTelling(verdict).filter(({ claim }) => claim);
  const rows: (readonly [string, readonly string[]])[] = [
    [
      'Operations under faults',
      met.map(({ kind, operations }) => `${showText(kind, 30)} ${formatCount(operations)}`),
    ],
    ['Activity', activityWords(verdict.evidence)],
    ['Chances to fail', couldHaveFailed(claimed)],
    ['Rare states reached', reached],
    ['Rare states never reached', never],
  ];
  const told = rows.filter(([, parts]) => parts.length > 0);
  return (
    told.length > 0 &&
    html`<dl class="rests">
      ${told.map(
        ([name, parts]) =>
          html`<div>
            <dt>${name}</dt>
            <dd>${parts.map((part) => html`<span>${part}</span> `)}</dd>
          </div>`,
      )}
    </dl>`
  );
}

/**
 * Lists the promises with their chances to fail, the thinnest evidence first: in words where there are few promises,
 * because otherwise each has its own text further down.
 */
function couldHaveFailed(claimed: readonly GuaranteeResult[]): string[] {
  const few = claimed.length <= MAX_IN_FULL;
  return [...claimed]
    .sort((a, b) => a.evidence.checked - b.evidence.checked)
    .map(({ guarantee, evidence }) => {
      const title = titleOf(guarantee);
      if (few || evidence.what === NOT_LOOKED_FOR) return `${title}: ${chancesWords(evidence)}`;
      return `${title} ${formatCount(evidence.checked)}`;
    });
}

/** Returns the rare states that replicas reached according to their logs, and those that they never reached. */
function rareStates({ probes = [], logs = [] }: Omit<RunRecord, 'verdict'>): {
  readonly reached: readonly string[];
  readonly never: readonly string[];
} {
  const counts = countProbes(logs.map(({ text }) => text));
  const seen = Object.entries(counts).sort(([, a], [, b]) => a - b);
  return {
    reached: seen
      .slice(0, MAX_STATES)
      .map(([name, count]) => `${showText(name, 80)} (at least ${formatCount(count)}×)`),
    never: probes.filter((name) => counts[name] === undefined).map((name) => showText(name, 80)),
  };
}

function figures({ verdict, plan, clusterKind, history }: RunRecord): Markup {
  const { ok, fail, info } = verdict.operations;
  const met = verdict.faults.reduce((sum, { injected }) => sum + injected, 0);
  const cells: (readonly [string, Content, Content?] | false)[] = [
    ['Operations', formatCount(ok + fail + info), outcomeBar(ok, fail, info)],
    ['Faults', met, verdict.faults.map(({ kind }) => showText(kind, 20)).join(', ') || 'none'],
    plan !== undefined && [
      'Cluster',
      pluralize(plan.nodes.length, 'node'),
      [clusterKind && showText(clusterKind, 30), pluralize(plan.clients.length, 'client'), ...placesOf(plan)]
        .filter(Boolean)
        .join(', '),
    ],
    [
      'Duration',
      hasTimes(history) ? formatDuration(history.endedAt) : 'unknown',
      plan && `${formatDuration(plan.timeLimitMs * 1e6)} under faults`,
    ],
    plan !== undefined && [
      'Seed',
      html`<code>${showName(plan.seed, 24)}</code>`,
      plan.bugs.length > 0 && pluralize(plan.bugs.length, 'planted bug'),
    ],
  ];
  return figuresList(cells);
}

/** Returns the number of nodes in each place. */
function placesOf({ regions }: Plan): readonly string[] {
  const byPlace = groupBy(Object.values(regions?.nodes ?? {}), (place) => place);
  return [...byPlace].map(([place, nodes]) => `${nodes.length} in ${showName(place)}`);
}

function outcomeBar(ok: number, fail: number, info: number): Markup {
  const parts = [
    { name: 'ok', count: ok },
    { name: 'fail', count: fail },
    { name: 'info', count: info },
  ];
  const words = `${formatCount(ok)} ok, ${formatCount(fail)} failed, ${formatCount(info)} unknown`;
  const total = Math.max(1, ok + fail + info);
  let x = 0;
  const bars = parts.map(({ name, count }) => {
    const width = (count / total) * 100;
    const bar = html`<rect class="${name}" x="${x}" y="0" width="${width}" height="4" />`;
    x += width;
    return bar;
  });
  return html`<svg class="outcomes" viewBox="0 0 100 4" preserveAspectRatio="none" aria-hidden="true">
      ${bars}</svg
    >${words}`;
}
