import { isUnsupported } from '../../../src/api/checker.js';
import { countProbes } from '../../../src/api/node-log.js';
import type { Plan } from '../../../src/api/plan.js';
import type { GuaranteeResult, Verdict } from '../../../src/api/verdict.js';
import { groupBy } from '../../../src/base/collections.js';
import { showName, showText } from '../../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../../src/base/format.js';
import { resultsToReport } from '../../../src/check/pipeline/hierarchy.js';
import { formatHistoryDuration, hasTimes } from '../../../src/history/operation.js';
import type { RunRecord } from '../../../src/run/record.js';
import { activityWords, mostlyUnserved } from '../../model/activity.js';
import { type AnomalyGroup, anomalyGroups } from '../../model/anomalies.js';
import {
  chancesWords,
  coverageWords,
  isolationSentence,
  meaningOf,
  titleOf,
} from '../../model/guarantees.js';
import { besideWords, headline } from '../../model/verdict.js';
import { figuresList, icon, toneOfVerdict } from '../base/components.js';
import { type Content, html, type Markup } from '../base/markup.js';

const MAX_REASONS = 20;
/** Maximum number of names of violated guarantees that were not promised. A section further down has all. */
const MAX_BESIDE = 6;
/** Maximum number of characters shown of a paragraph of notes. */
const MAX_NOTE = 10_000;

/**
 * Renders the answer: the verdict, the broken promises and how often they broke, the reasons, and how to reproduce the
 * run.
 */
export function verdictSection(run: RunRecord): Markup {
  const { verdict } = run;
  const tone = toneOfVerdict(verdict);
  const broken = brokenIn(verdict);
  const isolation = isolationSentence(verdict);
  const unserved = mostlyUnserved(run)?.more ?? [];
  return html`<header class="verdict ${tone}">
    <p class="subject">${dataType(run)}</p>
    <h1>${icon(tone)}<span>${headline(run)}</span></h1>
    ${run.notes?.map((note) => html`<p>${showText(note, MAX_NOTE)}</p>`)}
    ${
      unserved.length > 0 &&
      html`<ul class="reasons">
        ${unserved.map((sentence) => html`<li>${sentence}</li>`)}
      </ul>`
    }
    ${isolation !== undefined && html`<p>${isolation}</p>`} ${breaches(broken, verdict)}
    ${broken.length === 0 && reasonsList(verdict)} ${run.replay !== undefined && reproduce(run.replay)}
  </header>`;
}

/** Returns the promises that were broken, without variants that say no more than others. */
export const brokenIn = (verdict: Verdict): readonly GuaranteeResult[] =>
  resultsToReport(verdict).filter(({ claim, holds }) => claim && holds === false);

/** Lists further reasons why the verdict is not `true`, and other violations. */
export function reasonsList(verdict: Verdict): Markup | false {
  const broken = brokenIn(verdict);
  const beside = besideWords(verdict, MAX_BESIDE);
  const reasons = [
    ...verdict.causes
      .filter(
        (cause) =>
          cause.kind !== 'violation' || !broken.some(({ guarantee }) => guarantee === cause.guarantee),
      )
      .slice(0, MAX_REASONS)
      .map(({ text }) => showText(text, 400)),
    ...coverageWords(verdict),
    ...(beside === undefined ? [] : [beside]),
  ];
  return (
    reasons.length > 0 &&
    html`<ul class="reasons">
      ${reasons.map((reason) => html`<li>${reason}</li>`)}
    </ul>`
  );
}

/** Describes the target and workload, the options that differ from the defaults, and the cluster. */
function dataType({
  title,
  plan,
  nonDefaultOptions: chosen = [],
  clusterKind,
  history,
  verdict,
}: RunRecord): string {
  const options = chosen.map((name) => {
    const value = plan?.options[name];
    return showText(`${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`, 60);
  });
  const parts = [
    showText(title, 160),
    options.length > 0 && options.join(', '),
    verdict.dataType && `taken for ${showText(verdict.dataType.title, 80)}`,
    plan &&
      `${pluralize(plan.nodes.length, 'node')}${clusterKind === undefined ? '' : ` (${showText(clusterKind, 30)})`}`,
    plan?.image !== undefined && showText(plan.image, 60),
    plan?.targetVersion !== undefined && `version ${showText(plan.targetVersion, 30)}`,
    plan && pluralize(plan.clients.length, 'client'),
    formatHistoryDuration(history),
    plan && `seed ${showName(plan.seed, 40)}`,
    plan && plan.bugs.length > 0 && `planted bug ${plan.bugs.map((bug) => showName(bug)).join(', ')}`,
  ];
  return parts.filter((part) => part !== undefined && part !== false).join(' · ');
}

/** Lists the broken promises with the number of violations and a link to the proof, in the order of the proofs. */
function breaches(broken: readonly GuaranteeResult[], verdict: Verdict): Markup | false {
  const first = anomalyGroups(verdict).find(({ claimed }) => claimed);
  const [lead, ...others] = [...broken].sort((a, b) => Number(isIn(first, b)) - Number(isIn(first, a)));
  if (!lead) return false;
  const { evidence, claim } = lead;
  const meaning = meaningOf(lead);
  // A required guarantee was not promised by anybody.
  const isBare = verdict.asked || claim?.required;
  const word = isBare ? 'is violated' : 'was broken';
  return html`<div class="breaches">
    <p>
      ${breachLink(lead)} ${word}
      ${lead.anomalyCount === 1 ? 'once' : `${formatCount(lead.anomalyCount)} times`}, out of
      ${formatCount(evidence.checked)} ${evidence.checked === 1 ? 'chance' : 'chances'} to see it
      (${showText(evidence.what, 120)}).
    </p>
    <p class="promised">
      ${meaning !== '' && html`${verdict.asked ? 'It means' : claim?.required ? 'Required' : 'Promised'}: ${meaning}`}
      ${!isBare && claim && html`Because ${showText(claim.because, 400)}.`}
    </p>
    ${
      others.length > 0 &&
      html`<p class="promised">
        Also ${verdict.asked ? 'violated' : 'broken'}:
        ${others.map((one, index) => html`${index > 0 && ', '}${breachLink(one)} ${formatCount(one.anomalyCount)}×`)}.
      </p>`
    }
  </div>`;
}

const isIn = (group: AnomalyGroup | undefined, { guarantee }: GuaranteeResult): boolean =>
  group?.guarantees.includes(guarantee) ?? false;

function breachLink({ guarantee, anomalies: [first] }: GuaranteeResult): Markup {
  const target = first ? `anomaly-${first.kind}` : `guarantee-${guarantee}`;
  return html`<a href="#${target}"><strong>${titleOf(guarantee)}</strong></a>`;
}

function reproduce(command: string): Markup {
  // Prevents line breaks within `--seed` or `-o`.
  const words = showText(command, 2000)
    .split(/((?<= )--?[a-z-]+)/)
    .map((part, index) => (index % 2 === 1 ? html`<span class="flag">${part}</span>` : part));
  return html`<div class="reproduce">
    <span class="label">Reproduce</span><code id="replay">${words}</code
    ><button type="button" class="copy" data-copy="replay">Copy</button>
  </div>`;
}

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
  const claimed = resultsToReport(verdict).filter(({ claim }) => claim);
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
    .map((result) => {
      const { guarantee, evidence } = result;
      const title = titleOf(guarantee);
      if (few || isUnsupported(result)) return `${title}: ${chancesWords(result)}`;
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
