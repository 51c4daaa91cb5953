import { showText } from '../../../src/base/escape.js';
import type { RunRecord } from '../../../src/run/record.js';
import type { ScheduledStep } from '../../../src/run/schedule.js';
import { picturedMoments } from '../../diagram/scene.js';
import { anomalyGroups } from '../../model/anomalies.js';
import { scheduleLines } from '../../model/schedule.js';
import { answer, verdictLabel } from '../../model/verdict.js';
import { encodePageData } from '../../timeline/encode.js';
import { icon, toneOfVerdict } from '../base/components.js';
import { pageAssets, standalonePage } from '../base/document.js';
import { html, type Markup } from '../base/markup.js';
import { brokenSection, observedSection } from './anomalies.js';
import { explanationSection, stalenessSection } from './charts.js';
import { claimsSection } from './guarantees.js';
import { logsSection } from './logs.js';
import { runSection } from './settings.js';
import { evidenceSection, verdictSection } from './verdict.js';

/**
 * Renders a run as one HTML file that loads nothing else. Everything from the system under test is escaped text.
 * @throws Error when the page's own code has not been built
 */
export function renderReport(run: RunRecord): string {
  return standalonePage({
    title: `${answer(run.verdict)} · ${showText(run.title, 80)}`,
    content: html`${navigation(run)}
      <main>
        ${verdictSection(run)} ${brokenSection(run)} ${run.schedule && scheduleSection(run.schedule)}
        ${run.explanation && explanationSection(run.explanation, run.history)} ${evidenceSection(run)}
        ${isChecked(run) && html`${claimsSection(run)} ${observedSection(run)}`}
        ${stalenessSection(run.verdict.staleness)} ${hasTimeline(run) && timelineSection()}
        ${logsSection(run.logs, picturedMoments(run).operations)} ${runSection(run)}
      </main>`,
    data: encodePageData(run),
    assets: pageAssets(),
  });
}

/** Returns whether there was anything to judge, which an empty file does not have. */
const isChecked = ({ verdict }: RunRecord): boolean => !verdict.asked || verdict.results.length > 0;

/** Returns whether anything happened that can be shown along time. */
const hasTimeline = ({ plan, history }: RunRecord): boolean => plan !== undefined || history.events > 0;

function navigation(run: RunRecord): Markup {
  const { verdict, plan, logs = [] } = run;
  const groups = anomalyGroups(verdict);
  const broken = groups.filter(({ claimed }) => claimed).length;
  const observed = groups.length - broken;
  const tone = toneOfVerdict(verdict);
  return html`<nav aria-label="Sections">
    <div>
      <a class="brand" href="#top"><b>split</b>brain</a
      ><a class="pill ${tone}" href="#evidence">${icon(tone)}${verdictLabel(verdict.valid)}</a
      ><span class="links"
        >${broken > 0 && html`<a href="#anomalies">What happened <small>${broken}</small></a>`}${run.explanation && html`<a href="#explanation">Too late</a>`}${isChecked(run) && html`<a href="#promises">${verdict.asked ? 'Guarantees' : 'Promises'}</a>`}${observed > 0 && html`<a href="#observed">Other anomalies <small>${observed}</small></a>`}${verdict.staleness && html`<a href="#staleness">Staleness</a>`}${hasTimeline(run) && html`<a href="#timeline">Timeline</a>`}${logs.length > 0 && html`<a href="#logs">Logs</a>`}<a
          href="#run"
          >${plan ? 'Run' : 'History'}</a
        ></span
      >
    </div>
  </nav>`;
}

function timelineSection(): Markup {
  return html`<section id="timeline">
    <h2>Timeline</h2>
    <div id="explorer"><p class="empty">The timeline is drawn by the page’s script.</p></div>
  </section>`;
}

/** Lists the steps of the shortest schedule that breaks a promise. */
export function scheduleSection(steps: readonly ScheduledStep[]): Markup {
  return html`<section id="schedule">
    <h2>Schedule</h2>
    <p>No shorter one breaks a promise.</p>
    <ol>
      ${scheduleLines(steps).map((line) => html`<li>${line}</li>`)}
    </ol>
  </section>`;
}
