import { addProofs } from './anomalies.js';
import { addCopyButtons, scrollToTimeline } from './dom.js';
import { Explorer } from './explorer.js';
import { Logs } from './logs.js';
import { readRunData } from './run-data.js';

/** Adds the interactive parts. Everything else on the page can be read without them. */
async function main(): Promise<void> {
  addCopyButtons();
  addProofs();
  openFolded();
  const parent = document.getElementById('explorer');
  const source = document.getElementById('run-data');
  if (!parent || !source) {
    document.documentElement.dataset['ready'] = 'true';
    return;
  }
  const explorer = new Explorer(parent, await readRunData(source.textContent ?? ''));
  addOperationLinks(explorer);
  const section = document.getElementById('logs');
  if (section) {
    const logs = new Logs(section);
    explorer.onRest((stretch) => logs.align(stretch));
  }
  addMomentLinks(explorer);
  await explorer.settled();
  document.documentElement.dataset['ready'] = 'true';
}

/** Makes a click on an operation in the text show it in the timeline. */
function addOperationLinks(explorer: Explorer): void {
  document.addEventListener('click', (event) => {
    const link = (event.target as Element | null)?.closest('a[data-operation], a[data-operations]');
    const names = link?.getAttribute('data-operations') ?? link?.getAttribute('data-operation');
    if (!names) return;
    event.preventDefault();
    explorer.show(names.split(' ').map(Number));
    scrollToTimeline();
  });
}

/** Makes a click on the time of a log line show it in the timeline. */
function addMomentLinks(explorer: Explorer): void {
  document.addEventListener('click', (event) => {
    const link = (event.target as Element | null)?.closest('a[data-time]');
    if (!link) return;
    event.preventDefault();
    explorer.showMoment(Number(link.getAttribute('data-time')));
  });
}

main().catch((error: unknown) => {
  const parent = document.getElementById('explorer');
  if (parent) parent.textContent = `The timeline could not be drawn: ${String(error)}`;
});

/** Makes links to a place within a folded part of the page open that part. */
export function openFolded(): void {
  const open = (fragment: string): void => {
    const target =
      fragment.length > 1 ? document.getElementById(decodeURIComponent(fragment.slice(1))) : null;
    for (let folded = target?.closest('details'); folded; folded = folded.parentElement?.closest('details')) {
      folded.open = true;
    }
  };
  document.addEventListener('click', ({ target }) => {
    open((target as Element | null)?.closest('a[href^="#"]')?.getAttribute('href') ?? '');
  });
  open(location.hash);
}
