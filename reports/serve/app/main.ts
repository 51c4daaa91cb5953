// The script of pages about many runs. They are fully usable without it.

import { enableCopyButtons } from '../../html/app/dom.js';

const DEBOUNCE_MS = 180;

const parseHtml = (text: string): Document => new DOMParser().parseFromString(text, 'text/html');

/** Updates the list of runs as the user types, and keeps the filter in the URL. */
function enableLiveFilter(form: HTMLFormElement): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let latestRequest = 0;
  const update = async (): Promise<void> => {
    const request = ++latestRequest;
    const fields = [...new FormData(form)].filter((field): field is [string, string] => field[1] !== '');
    const url = fields.length === 0 ? '/' : `/?${new URLSearchParams(fields).toString()}`;
    const response = await fetch(url);
    const results = parseHtml(await response.text()).getElementById('results');
    if (request !== latestRequest || !response.ok || !results) return;
    document.getElementById('results')?.replaceChildren(...results.childNodes);
    history.replaceState(null, '', url);
  };
  const schedule = (delayMs: number): void => {
    clearTimeout(timer);
    timer = setTimeout(() => void update().catch(() => form.submit()), delayMs);
  };
  form.addEventListener('input', () => schedule(DEBOUNCE_MS));
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    schedule(0);
  });
}

/** Keeps at most two runs selected. A third replaces the one that was selected first. */
function limitSelectionToTwo(): void {
  let selected: HTMLInputElement[] = [];
  document.addEventListener('change', ({ target }) => {
    if (!(target instanceof HTMLInputElement) || target.name !== 'run') return;
    // A new filter may have removed selected runs from the page.
    selected = [...selected.filter((box) => box !== target), target].filter(
      (box) => box.isConnected && box.checked,
    );
    for (const box of selected.slice(0, -2)) box.checked = false;
  });
}

/** Updates the page of a running campaign until the campaign finishes. */
function followCampaign(live: HTMLElement): void {
  const events = new EventSource(live.dataset['events'] ?? '');
  const update = ({ data }: MessageEvent<string>): void => {
    const { html: text } = JSON.parse(data) as { html: string };
    if (text === '') return;
    const [current, next] = [[...live.children], [...parseHtml(text).body.children]];
    if (current.length !== next.length) return live.replaceChildren(...next);
    // Unchanged sections stay in place, which preserves any text selection in them.
    for (const [index, section] of next.entries())
      if (!section.isEqualNode(current[index] ?? null)) current[index]?.replaceWith(section);
  };
  events.addEventListener('progress', update);
  events.addEventListener('ended', (event: MessageEvent<string>) => {
    update(event);
    events.close();
    live.dataset['ended'] = 'true';
  });
}

enableCopyButtons();
limitSelectionToTwo();
document.querySelectorAll<HTMLFormElement>('#filter').forEach(enableLiveFilter);
document.querySelectorAll<HTMLElement>('#live[data-events]').forEach(followCampaign);
document.documentElement.dataset['ready'] = 'true';
