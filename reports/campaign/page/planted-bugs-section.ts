import { showText } from '../../../src/base/escape.js';
import { formatCount, pluralize } from '../../../src/base/format.js';
import { html, type Markup } from '../../html/markup.js';
import type { CampaignRecord } from '../record.js';
import { sizeWords } from '../words.js';

/** The results of a planted bug in one cell. */
export interface PlantedBugRow {
  readonly bugs: readonly string[];
  readonly cell: string;
  /** Number of the cell's seeds that ended. */
  readonly seeds: number;
  readonly failed: number;
  /** Number of the cell's seeds until the bug was found; undefined where it was not. */
  readonly needed?: number;
  /** Kinds of anomalies that revealed the bug, the most frequent first. */
  readonly kinds: readonly string[];
  /** Size of the smallest plan that shrinking found, in words. */
  readonly shrunk?: string;
}

/** Returns the results of each planted bug in each cell of a campaign. */
export function plantedBugRows({ campaign, tally, kept }: CampaignRecord): PlantedBugRow[] {
  return campaign.cells.flatMap(({ name, settings }): PlantedBugRow[] => {
    const outcomes = Object.hasOwn(tally.cells, name) ? tally.cells[name] : undefined;
    if (settings.bugs.length === 0 || !outcomes) return [];
    const { valid, invalid, unknown } = outcomes;
    const failures = Object.values(tally.failures)
      .filter(({ cell, failure }) => cell === name && failure)
      .sort((a, b) => b.seeds - a.seeds);
    const first = Math.min(...failures.map((failure) => failure.first));
    const [smallest] = kept
      .filter(({ failure }) => failures.includes(failure))
      .flatMap(({ shrunk }) => shrunk?.size ?? [])
      .sort((a, b) => a.operations + a.faults - b.operations - b.faults);
    return [
      {
        bugs: settings.bugs,
        cell: name,
        seeds: valid + invalid + unknown,
        failed: invalid,
        // Each round has one seed for each cell.
        ...(failures.length > 0 && { needed: Math.floor(first / campaign.cells.length) + 1 }),
        kinds: [...new Set(failures.flatMap(({ failure }) => failure?.kind ?? []))],
        ...(smallest && { shrunk: sizeWords(smallest) }),
      },
    ];
  });
}

/** Renders the number of seeds needed for each planted bug; nothing in a campaign without planted bugs. */
export function plantedBugsSection(record: CampaignRecord): Markup | false {
  const rows = plantedBugRows(record);
  const found = rows.filter(({ needed }) => needed !== undefined).length;
  return (
    rows.length > 0 &&
    html`<section id="planted-bugs">
      <h2>Planted bugs</h2>
      <p class="lead">${formatCount(found)} of ${pluralize(rows.length, 'was', 'were')} found.</p>
      <div class="scroll" tabindex="0" role="group" aria-label="Planted bugs">
        <table>
          <thead>
            <tr>
              <th>Bug</th>
              <th>Seeds to find it</th>
              <th>Seeds that failed</th>
              <th>Found by</th>
              <th>Shrunk to</th>
              <th>Cell</th>
            </tr>
          </thead>
          <tbody>
            ${rows.map(
              ({ bugs, cell, seeds, failed, needed, kinds, shrunk }) =>
                html`<tr>
                  <td>${bugs.map((bug) => showText(bug, 60)).join(' + ')}</td>
                  <td>
                    ${needed === undefined ? html`<strong class="wrong">not found</strong>` : formatCount(needed)}
                  </td>
                  <td>${formatCount(failed)} of ${formatCount(seeds)}</td>
                  <td>${kinds.map((kind) => showText(kind, 40)).join(', ')}</td>
                  <td>${shrunk ?? ''}</td>
                  <td>${showText(cell, 80)}</td>
                </tr>`,
            )}
          </tbody>
        </table>
      </div>
    </section>`
  );
}
