import { showText } from '../../src/base/escape.js';
import { html } from '../html/markup.js';
import { storeDocument } from './document.js';

/** Renders a page with nothing but a message, such as that a page does not exist. */
export function messagePage(title: string, text: string, store: string): string {
  return storeDocument({
    title,
    place: 'Runs',
    store,
    content: html`<header class="verdict">
      <h1>${title}</h1>
      <p class="lead">${showText(text, 1000)}</p>
      <p class="onward"><a class="button" href="/">All runs</a></p>
    </header>`,
  });
}
