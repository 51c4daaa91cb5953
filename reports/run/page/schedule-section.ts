import type { ScheduledStep } from '../../../src/search/model-check/kept-schedule.js';
import { html, type Markup } from '../../html/markup.js';
import { scheduleLines } from '../../schedule/words.js';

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
