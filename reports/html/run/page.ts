// The HTML report of a run: one self-contained file that starts with the verdict and ends with the raw material. It is
// readable without scripts; html/app adds the timeline and other interactive parts. Each section has a file here, and
// `renderReport` lists them in order.

import { showText } from '../../../src/base/escape.js';
import type { RunRecord } from '../../../src/run/record.js';
import type { ScheduledStep } from '../../../src/run/schedule.js';
import { diagramEvents } from '../../diagram/scene.js';
import { anomalyGroups, isClaimed } from '../../model/anomalies.js';
import { scheduleLines } from '../../model/schedule.js';
import { toneOfVerdict, verdictLabel, verdictSummary } from '../../model/verdict.js';
import { encodePageData } from '../../timeline/encode.js';
import { icon, link, list, paragraph, section } from '../base/components.js';
import { standalonePage } from '../base/document.js';
import { html, Markup, tag } from '../base/markup.js';
import { claimedAnomaliesSection, otherAnomaliesSection } from './anomalies.js';
import { causalitySection, stalenessSection } from './charts.js';
import { claimsSection } from './guarantees.js';
import { logsSection } from './logs.js';
import { settingsSection } from './settings.js';
import { evidenceSection, verdictSection } from './verdict.js';

/**
 * Renders the report of a run.
 * @throws Error if the page's script has not been built
 */
export function renderReport(run: RunRecord): string {
  const { verdict, history, plan, schedule, explanation, logs = [] } = run;
  const groups = anomalyGroups(verdict);
  const claimed = groups.filter(isClaimed).length;
  // An empty file has nothing to check and nothing to draw.
  const isChecked = !verdict.requested || verdict.results.length > 0;
  const hasTimeline = plan !== undefined || history.events > 0;
  const counter = (count: number): Markup => html` <small>${count}</small>`;
  const tone = toneOfVerdict(verdict);
  const links = [
    claimed > 0 && link('#anomalies', ['Anomalies', counter(claimed)]),
    explanation && link('#explanation', 'Causality'),
    isChecked && link('#claims', verdict.requested ? 'Guarantees' : 'Claims'),
    groups.length > claimed && link('#observed', ['Other anomalies', counter(groups.length - claimed)]),
    verdict.staleness && link('#staleness', 'Staleness'),
    hasTimeline && link('#timeline', 'Timeline'),
    logs.length > 0 && link('#logs', 'Logs'),
    history.faults.length > 0 && link('#faults', 'Faults'),
    link('#run', plan ? 'Run' : 'History'),
  ];
  const sections = [
    verdictSection(run),
    claimedAnomaliesSection(run),
    schedule && scheduleSection(schedule),
    explanation && causalitySection(explanation, history),
    evidenceSection(run),
    isChecked && [claimsSection(verdict), otherAnomaliesSection(run)],
    stalenessSection(verdict.staleness),
    hasTimeline &&
      section(
        'timeline',
        'Timeline',
        tag('div', { id: 'explorer' }, paragraph('The timeline requires JavaScript.', 'empty')),
      ),
    logsSection(logs, diagramEvents(run).operations),
    settingsSection(run),
  ];
  return standalonePage({
    title: `${verdictSummary(verdict)} · ${showText(run.title, 80)}`,
    content: html`<nav aria-label="Sections">
        <div>
          <a class="brand" href="#top"><b>split</b>brain</a>
          ${link('#evidence', [icon(tone), verdictLabel(verdict.valid)], `pill ${tone}`)}
          <span class="links">${links}</span>
        </div>
      </nav>
      <main>${sections}</main>`,
    bundle: 'app',
    data: encodePageData(run),
  });
}

function scheduleSection(steps: readonly ScheduledStep[]): Markup {
  const introduction = paragraph('This is the shortest schedule that violates a claim.');
  return section('schedule', 'Counterexample', introduction, list('ol', undefined, scheduleLines(steps)));
}
