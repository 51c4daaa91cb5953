/** Text that is already HTML. */
export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/**
 * Anything that a template can contain. Plain text is escaped, lists are joined, and false, null and undefined give
 * nothing.
 */
export type Content = string | number | Markup | false | null | undefined | readonly Content[];

/**
 * Builds HTML: ``html`<b>${text}</b>` ``. Every piece that is not `Markup` is escaped, in content as well as in quoted
 * attributes.
 */
export function html(parts: TemplateStringsArray, ...pieces: readonly Content[]): Markup {
  let text = parts[0] ?? '';
  for (const [index, piece] of pieces.entries()) text += render(piece) + (parts[index + 1] ?? '');
  return new Markup(text);
}

function render(piece: Content): string {
  if (piece instanceof Markup) return piece.text;
  if (piece === false || piece === null || piece === undefined) return '';
  if (typeof piece === 'object') return piece.map(render).join('');
  return escapeHtml(String(piece));
}

const escapes: { readonly [character: string]: string } = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => escapes[character] as string);
}
