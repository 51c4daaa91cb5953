import type { GuaranteeResult, Verdict } from '../../../src/api/verdict.js';
import { showName, showText } from '../../../src/base/escape.js';
import { formatCount, pluralize } from '../../../src/base/format.js';
import { worthTelling } from '../../../src/check/pipeline/variants.js';
import { violatedBeside } from '../../../src/check/pipeline/violated-beside.js';
import { formatHistoryDuration } from '../../../src/history/operation.js';
import { icon } from '../../html/icon.js';
import { html, type Markup } from '../../html/markup.js';
import { type AnomalyGroup, anomalyGroups } from '../anomaly-groups.js';
import type { RunRecord } from '../record.js';
import { besideWords } from '../words/answer.js';
import { coverageWords } from '../words/coverage.js';
import { meaningOf, titleOf } from '../words/guarantee-words.js';
import { headline } from '../words/headline.js';
import { isolationSentence } from '../words/isolation.js';
import { mostlyUnserved } from '../words/mostly-unserved.js';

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
  worthTelling(verdict).filter(({ claim, holds }) => claim && holds === false);

/** Lists further reasons why the verdict is not `true`, and other violations. */
export function reasonsList(verdict: Verdict): Markup | false {
  const broken = brokenIn(verdict);
  const beside = besideWords(verdict, MAX_BESIDE);
  const reasons = [
    ...verdict.reasons
      .filter((reason) => !broken.some(({ guarantee }) => reason.startsWith(`${guarantee} `)))
      .slice(0, MAX_REASONS)
      .map((reason) => showText(reason, 400)),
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
function dataType({ title, plan, chosen = [], clusterKind, history, verdict }: RunRecord): string {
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

/** Returns the class that colours a verdict or judgement. */
export function toneOf(valid: boolean | 'unknown'): 'kept' | 'broken' | 'unknown' {
  if (valid === 'unknown') return 'unknown';
  return valid ? 'kept' : 'broken';
}

/** Returns the class for a whole verdict; `observed` where no promise was broken, but another guarantee was violated. */
export function toneOfVerdict(verdict: Verdict): 'kept' | 'broken' | 'unknown' | 'observed' {
  return verdict.valid === true && violatedBeside(verdict).length > 0 ? 'observed' : toneOf(verdict.valid);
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
