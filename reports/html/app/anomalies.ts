import { button, closest, element, hasModifier } from './dom.js';

/** Links the explanation of each anomaly to its diagrams, and lets the user play its space-time diagram back. */
export function enhanceAnomalies(): void {
  for (const article of document.querySelectorAll<HTMLElement>('article.anomaly')) {
    highlightOnHover(article);
    const diagram = article.querySelector<HTMLElement>('.space-time');
    if (diagram) addPlayback(diagram);
  }
}

/** Highlights every mention of the operation that is under the pointer or has the focus. */
function highlightOnHover(article: HTMLElement): void {
  const highlight = (operation: string | undefined): void => {
    for (const mention of article.querySelectorAll<HTMLElement>('[data-operation]')) {
      mention.classList.toggle('highlighted', mention.dataset['operation'] === operation);
    }
  };
  for (const type of ['pointerover', 'focusin']) {
    article.addEventListener(type, (event) =>
      highlight(closest(event, '[data-operation]')?.dataset['operation']),
    );
  }
  for (const type of ['pointerleave', 'focusout']) article.addEventListener(type, () => highlight(undefined));
}

/** Adds buttons and arrow keys that step through the operations. The last step shows the whole diagram. */
function addPlayback(diagram: HTMLElement): void {
  const bars = [...diagram.querySelectorAll<SVGGraphicsElement>('.bar')];
  if (bars.length < 2) return;
  const status = element('span', { role: 'status' });
  let step = bars.length;
  const move = (delta: number): void => {
    step = Math.max(0, step + delta) % (bars.length + 1);
    const bar = bars[step];
    for (const part of diagram.querySelectorAll<SVGElement>('[data-step]')) {
      part.classList.toggle('later', Number(part.dataset['step']) > step);
      part.classList.toggle('now', part === bar);
    }
    status.textContent = bar
      ? `${step + 1} of ${bars.length}: ${bar.querySelector('title')?.textContent ?? ''}`
      : `All ${bars.length} operations. Use the arrow keys to step through them.`;
    if (!bar) return;
    const { x, width } = bar.getBBox();
    if (x < diagram.scrollLeft || x + width > diagram.scrollLeft + diagram.clientWidth)
      diagram.scrollLeft = x - 90;
  };
  const controls = element(
    'p',
    { className: 'steps' },
    button('‹', 'Step back', () => move(-1)),
    button('›', 'Step forward', () => move(1)),
    status,
  );
  diagram.before(controls);
  move(0);
  for (const target of [diagram, controls]) {
    target.addEventListener('keydown', (event) => {
      const delta = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
      if (delta === undefined || hasModifier(event)) return;
      event.preventDefault();
      move(delta);
    });
  }
}
