// The script of a run's report. It adds the timeline and other interactive parts to a page that is readable without it.
//
// Read run-data.ts and view.ts first: they hold the history and the state that all panels share. explorer.ts assembles the
// timeline on a stage (stage.ts) from overview.ts, lanes.ts and plots.ts. Panels redraw at most once per frame, and only
// while they are near the viewport. Text from the system under test is only ever inserted as text, never as HTML.

import { enhanceAnomalies } from './anomalies.js';
import { closest, enableCopyButtons, prefersReducedMotion } from './dom.js';
import { Explorer } from './explorer.js';
import { enhanceLogs } from './logs.js';
import { readRunData } from './run-data.js';

async function main(): Promise<void> {
  enableCopyButtons();
  enhanceAnomalies();
  expandLinkTargets();
  const parent = document.getElementById('explorer');
  const source = document.getElementById('run-data');
  if (parent && source) {
    const explorer = new Explorer(parent, await readRunData(source.textContent ?? ''));
    const logs = document.getElementById('logs');
    if (logs) explorer.onIdle = enhanceLogs(logs);
    enableTimelineLinks(explorer);
    await explorer.ready();
  }
  document.documentElement.dataset['ready'] = 'true';
}

/** Makes links to operations and times show them in the timeline. */
function enableTimelineLinks(explorer: Explorer): void {
  document.addEventListener('click', (event) => {
    const link = closest(event, 'a[data-operation], a[data-operations], a[data-time]');
    if (!link) return;
    event.preventDefault();
    const { operation = '', operations = operation, time } = link.dataset;
    if (time === undefined) explorer.showOperations(operations.split(' ').map(Number));
    else explorer.showTime(Number(time));
    document
      .getElementById('timeline')
      ?.scrollIntoView({ behavior: prefersReducedMotion() ? 'auto' : 'smooth' });
  });
}

/** Makes a link into a collapsed block expand that block. */
function expandLinkTargets(): void {
  const expand = (fragment: string): void => {
    let block = document.getElementById(decodeURIComponent(fragment.slice(1)))?.closest('details');
    for (; block; block = block.parentElement?.closest('details')) block.open = true;
  };
  document.addEventListener('click', (event) =>
    expand(closest(event, 'a[href^="#"]')?.getAttribute('href') ?? ''),
  );
  expand(location.hash);
}

main().catch((error: unknown) => {
  document.getElementById('explorer')?.replaceChildren(`The timeline could not be drawn: ${String(error)}`);
});
