/** Makes the page's copy buttons work. */
export function addCopyButtons(): void {
  for (const button of document.querySelectorAll<HTMLButtonElement>('button[data-copy]')) {
    button.addEventListener('click', () => {
      const source = document.getElementById(button.dataset['copy'] ?? '');
      if (!source) return;
      void copy(source).then((copied) => {
        button.textContent = copied ? 'Copied' : 'Press Ctrl+C';
        setTimeout(() => (button.textContent = 'Copy'), 1800);
      });
    });
  }
}

/**
 * Copies a text. Where the browser forbids that to pages opened from a file, it selects the text so that the user can
 * copy it.
 */
async function copy(source: HTMLElement): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(source.textContent ?? '');
    return true;
  } catch {
    getSelection()?.selectAllChildren(source);
    return document.execCommand('copy');
  }
}

/** Scrolls to the timeline, smoothly unless the user prefers reduced motion. */
export function scrollToTimeline(): void {
  const smooth = !matchMedia('(prefers-reduced-motion: reduce)').matches;
  document.getElementById('timeline')?.scrollIntoView({ behavior: smooth ? 'smooth' : 'auto' });
}

/** A tooltip that follows the pointer. */
export class Tooltip {
  readonly #box: HTMLDivElement;

  constructor() {
    this.#box = document.createElement('div');
    this.#box.className = 'tooltip';
    this.#box.hidden = true;
    this.#box.setAttribute('role', 'status');
    document.body.append(this.#box);
  }

  /**
   * @param lines the first one is the title
   * @param x in CSS pixels from the window's left edge
   */
  show(lines: readonly string[], x: number, y: number): void {
    this.#box.replaceChildren(
      ...lines.map((text, index) => {
        const line = document.createElement(index === 0 ? 'strong' : 'span');
        line.textContent = text;
        return line;
      }),
    );
    this.#box.hidden = false;
    const { offsetWidth: width, offsetHeight: height } = this.#box;
    const left = x + 14 + width > innerWidth - 8 ? x - 14 - width : x + 14;
    const top = y + 16 + height > innerHeight - 8 ? y - 12 - height : y + 16;
    this.#box.style.transform = `translate(${Math.max(8, left)}px, ${Math.max(8, top)}px)`;
  }

  hide(): void {
    this.#box.hidden = true;
  }
}
