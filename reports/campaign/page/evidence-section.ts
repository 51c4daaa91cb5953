import { showText } from '../../../src/base/escape.js';
import { formatCount } from '../../../src/base/format.js';
import { html, type Markup } from '../../html/markup.js';
import { titleOf } from '../../run/words/guarantee-words.js';
import { evidenceRows, faultRows, gapSentences } from '../evidence-rows.js';
import type { CampaignRecord } from '../record.js';

/**
 * Renders the evidence behind a campaign's verdict: the chances that each promise had to fail, and the faults that
 * struck.
 */
export function evidenceSection({ tally }: CampaignRecord): Markup | false {
  const claims = evidenceRows(tally);
  const faults = faultRows(tally);
  if (claims.length === 0 && faults.length === 0) return false;
  return html`<section id="evidence">
    <h2>Evidence</h2>
    ${gapSentences(tally.cells).map((sentence) => html`<p>${sentence}</p>`)}
    ${
      claims.length > 0 &&
      html`<div class="scroll">
        <table>
          <thead>
            <tr>
              <th>Promise</th>
              <th>Chances to fail</th>
              <th>Fewest in a cell</th>
              <th>Needed in each cell</th>
            </tr>
          </thead>
          <tbody>
            ${claims.map(
              ({ name, all, least, isThin, impliedBy }) =>
                html`<tr>
                  <td>
                    ${titleOf(name)}${impliedBy !== undefined && ` (follows from ${titleOf(impliedBy)})`}
                  </td>
                  <td>${formatCount(all)}×</td>
                  <td>
                    ${formatCount(least.met)}× in
                    ${showText(least.cell, 80)}${isThin && html` <strong>(too little)</strong>`}
                  </td>
                  <td>${formatCount(least.needed)}</td>
                </tr>`,
            )}
          </tbody>
        </table>
      </div>`
    }
    ${
      faults.length > 0 &&
      html`<h3>Faults</h3>
        <div class="scroll">
          <table>
            <thead>
              <tr>
                <th>Fault</th>
                <th>Struck</th>
                <th>Operations under it</th>
              </tr>
            </thead>
            <tbody>
              ${faults.map(
                ({ kind, struck, operations }) =>
                  html`<tr>
                    <td>${showText(kind, 60)}</td>
                    <td>${struck > 0 ? `${formatCount(struck)}×` : html`<strong>never</strong>`}</td>
                    <td>${formatCount(operations)}</td>
                  </tr>`,
              )}
            </tbody>
          </table>
        </div>`
    }
  </section>`;
}
