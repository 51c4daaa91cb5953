// Small DOM utilities for the scripts of all pages.

/** Creates an element. Strings become text nodes. */
export function element<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  properties: Partial<HTMLElementTagNameMap[Name]> = {},
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[Name] {
  const created = Object.assign(document.createElement(name), properties);
  created.append(...children);
  return created;
}

/** Creates a button whose label serves as its tooltip and accessible name. */
export function button(text: string, label: string, onclick: () => void): HTMLButtonElement {
  return element('button', { type: 'button', title: label, ariaLabel: label, onclick }, text);
}

/** Returns the innermost element around an event's target that matches a selector. */
export const closest = ({ target }: Event, selector: string): HTMLElement | null =>
  target instanceof Element ? target.closest(selector) : null;

/** Returns whether Ctrl, Alt or the Meta key was held. */
export const hasModifier = ({ ctrlKey, metaKey, altKey }: KeyboardEvent | MouseEvent): boolean =>
  ctrlKey || metaKey || altKey;

/** Returns whether the user has turned off animations. */
export const prefersReducedMotion = (): boolean => matchMedia('(prefers-reduced-motion: reduce)').matches;

/** Makes each button with `data-copy` copy the text of the element with that ID. */
export function enableCopyButtons(): void {
  for (const trigger of document.querySelectorAll<HTMLButtonElement>('button[data-copy]')) {
    trigger.addEventListener('click', () => {
      const source = document.getElementById(trigger.dataset['copy'] ?? '');
      if (!source) return;
      void copy(source).then((isCopied) => {
        trigger.textContent = isCopied ? 'Copied' : 'Press Ctrl+C';
        setTimeout(() => (trigger.textContent = 'Copy'), 1800);
      });
    });
  }
}

/** Some browsers deny local files access to the clipboard. The text is then selected for the user to copy. */
async function copy(source: HTMLElement): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(source.textContent ?? '');
    return true;
  } catch {
    getSelection()?.selectAllChildren(source);
    return document.execCommand('copy');
  }
}
