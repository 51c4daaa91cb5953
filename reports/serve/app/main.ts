import { addCopyButtons } from '../../html/app/dom.js';

const PAUSE_MS = 180;

/** Updates the list while the user types or chooses, and keeps the search in the address. */
export function searchAsTyped(): void {
  const form = document.getElementById('filter');
  const results = document.getElementById('results');
  if (!(form instanceof HTMLFormElement) || !results) return;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let asked = 0;
  const search = async (): Promise<void> => {
    const number = ++asked;
    const address = addressOf(form);
    const response = await fetch(address);
    const text = await response.text();
    // The answer to a later request is on its way.
    if (number !== asked || !response.ok) return;
    const found = new DOMParser().parseFromString(text, 'text/html').getElementById('results');
    if (!found) return;
    results.replaceChildren(...found.childNodes);
    history.replaceState(null, '', address);
  };
  const soon = (pauseMs: number): void => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      search().catch(() => form.submit());
    }, pauseMs);
  };
  form.addEventListener('input', () => soon(PAUSE_MS));
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    soon(0);
  });
}

function addressOf(form: HTMLFormElement): string {
  const fields = new URLSearchParams();
  for (const [name, value] of new FormData(form)) {
    if (typeof value === 'string' && value !== '') fields.set(name, value);
  }
  return fields.size === 0 ? '/' : `/?${fields}`;
}

/** Keeps at most two runs ticked: a third replaces the one that was ticked first. */
export function chooseTwo(): void {
  const ticked: HTMLInputElement[] = [];
  document.addEventListener('change', ({ target }) => {
    if (!(target instanceof HTMLInputElement) || target.name !== 'run') return;
    const index = ticked.indexOf(target);
    if (index >= 0) ticked.splice(index, 1);
    if (target.checked) ticked.push(target);
    // A new search may have removed ticked runs from the page.
    const here = ticked.filter((box) => box.isConnected && box.checked);
    for (const box of here.slice(0, -2)) box.checked = false;
    ticked.splice(0, ticked.length, ...here.slice(-2));
  });
}

/** Updates the page of a running campaign until it has ended. */
export function followCampaign(): void {
  const live = document.getElementById('live');
  const address = live?.dataset['events'];
  if (!live || address === undefined) return;
  const events = new EventSource(address);
  const show = ({ data }: MessageEvent): void => {
    const { html } = JSON.parse(data as string) as { html: string };
    if (html === '') return;
    const fresh = new DOMParser().parseFromString(html, 'text/html').body;
    replaceChanged(live, fresh);
  };
  events.addEventListener('progress', show);
  events.addEventListener('ended', (event) => {
    show(event);
    events.close();
    live.dataset['ended'] = 'true';
  });
}

/** Replaces only the parts that have changed, so that text that the user reads or has selected elsewhere stays. */
function replaceChanged(live: HTMLElement, fresh: HTMLElement): void {
  const [before, after] = [[...live.children], [...fresh.children]];
  if (before.length !== after.length) {
    live.replaceChildren(...after);
    return;
  }
  for (const [index, element] of after.entries()) {
    const old = before[index];
    if (old && !old.isEqualNode(element)) old.replaceWith(element);
  }
}

// The pages can be read and used without this script.
addCopyButtons();
searchAsTyped();
chooseTwo();
followCampaign();
document.documentElement.dataset['ready'] = 'true';
