import { pluralize } from '../../src/base/format.js';
import type { QuorumFigures } from '../../src/search/experiment/measure-quorums.js';
import { aboutManyRuns } from '../html/base/document.js';
import { html, type Markup } from '../html/base/markup.js';
import { answeredShare, cellsOf, columns, inPercent, staleShare } from './words.js';

/** The measurements on a page about quorums, and how to repeat them. */
export interface QuorumTable {
  readonly seeds: number;
  /** The command that runs the same again. */
  readonly command: string;
  readonly figures: readonly QuorumFigures[];
}

const ROW = 34;
const LABEL = 110;
const BAR = 170;
const GAP = 24;

/** Bars of each row: what they show, and their colour. */
const bars = [
  ['writes done', 'var(--write)', ({ writes }: QuorumFigures) => answeredShare(writes)],
  ['reads done', 'var(--read)', ({ reads }: QuorumFigures) => answeredShare(reads)],
  ['stale reads', 'var(--bad)', staleShare],
] as const;

/** Draws for each size of quorums how many operations were done, and how many reads were stale. */
function diagram(all: readonly QuorumFigures[]): Markup {
  const width = LABEL + bars.length * (BAR + GAP);
  const left = (at: number): number => LABEL + at * (BAR + GAP);
  return html`<svg
    viewBox="0 0 ${width} ${24 + all.length * ROW}"
    role="img"
    aria-label="Share of writes and reads that were done, and of stale reads, for each w and r"
    font-size="12"
    fill="currentColor"
  >
    ${bars.map(([name], index) => html`<text x="${left(index)}" y="12" font-weight="600">${name}</text>`)}
    ${all.map((figures, row) => {
      const y = 24 + row * ROW;
      return html`<text x="0" y="${y + 14}">w = ${figures.w}, r = ${figures.r}</text> ${bars.map(
          ([, color, shareOf], index) => {
            const share = shareOf(figures);
            return html`<rect
                x="${left(index)}"
                y="${y + 2}"
                width="${BAR}"
                height="16"
                rx="3"
                fill="var(--hairline)"
              />
              <rect
                x="${left(index)}"
                y="${y + 2}"
                width="${(share * BAR).toFixed(1)}"
                height="16"
                rx="3"
                fill="${color}"
              />
              <text x="${left(index)}" y="${y + 30}" font-size="10">${inPercent(share)}</text>`;
          },
        )}`;
    })}
  </svg>`;
}

/**
 * Renders the comparison of quorums as one HTML file that loads nothing else.
 * @throws Error when the pages' own code has not been built
 */
export function renderQuorums({ seeds, command, figures }: QuorumTable): string {
  const title = 'What w and r cost';
  return aboutManyRuns(
    title,
    html`<header class="verdict">
        <p class="subject">Quorums</p>
        <h1><span>${title}</span></h1>
        <p>
          The same ${pluralize(seeds, 'plan')} ran with each w (replicas that must confirm a write) and r
          (replicas that must answer a read). A read is stale if it missed a newer write that had been
          acknowledged.
        </p>
      </header>
      <section aria-label="Picture">${diagram(figures)}</section>
      <section aria-label="Figures">
        <table>
          <thead>
            <tr>
              ${columns.map((name) => html`<th scope="col">${name}</th>`)}
            </tr>
          </thead>
          <tbody>
            ${figures.map(
              (row) =>
                html`<tr>
                  ${cellsOf(row).map((cell) => html`<td>${cell}</td>`)}
                </tr>`,
            )}
          </tbody>
        </table>
        <p>Run it again: <code>${command}</code></p>
      </section>`,
  );
}
