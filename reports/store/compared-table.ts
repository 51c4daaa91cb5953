import { icon } from '../html/icon.js';
import { html, type Markup } from '../html/markup.js';

/** A row of a comparison: the values of two runs under one name. */
export interface ComparedRow {
  readonly name: string;
  readonly values: readonly [string, string];
  /** True if the difference matters; by default it does when the values are not equal. */
  readonly differs?: boolean;
  /** Colours of the two values, if any. */
  readonly tones?: readonly [Tone | undefined, Tone | undefined];
}

type Tone = Parameters<typeof icon>[0];

/** Names of the two runs. */
export const letters = ['A', 'B'] as const;

/** Returns whether the two values differ in a way that matters. */
export const isDiffering = ({ values: [one, other], differs = one !== other }: ComparedRow): boolean =>
  differs;

/** Renders a row for each name and a column for each run. Differences are marked. */
export function compareTable(label: string, what: string, rows: readonly ComparedRow[]): Markup {
  return html`<div class="scroll" tabindex="0" role="group" aria-label="${label}">
    <table class="compared">
      <thead>
        <tr>
          <th>${what}</th>
          ${letters.map((letter) => html`<th><span class="letter">${letter}</span></th>`)}
        </tr>
      </thead>
      <tbody>
        ${rows.map(
          (row) =>
            html`<tr class="${isDiffering(row) ? 'differs' : ''}">
              <th scope="row">
                ${row.name}${isDiffering(row) && html` <span class="mark" title="differs">≠</span>`}
              </th>
              ${row.values.map((value, index) => html`<td class="${row.tones?.[index] ?? ''}">${row.tones?.[index] && icon(row.tones[index])}<bdi>${value}</bdi></td>`)}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}
