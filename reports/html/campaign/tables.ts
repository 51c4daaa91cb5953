import { groupBy } from '../../../src/base/collections.js';
import { showText } from '../../../src/base/escape.js';
import { formatCount, pluralize } from '../../../src/base/format.js';
import type { CampaignRecord } from '../../../src/search/campaign/record.js';
import { campaignVerdict, type Tally } from '../../../src/search/campaign/tally.js';
import { evidenceRows, faultRows, gapSentences } from '../../model/campaign-evidence.js';
import { kindsByFrequency, sizeWords } from '../../model/campaign.js';
import { titleOf } from '../../model/guarantees.js';
import { toneOf } from '../base/components.js';
import { html, type Markup } from '../base/markup.js';

/** Returns the tone in which pages show a campaign: known failures do not fail it, but it did not keep every promise. */
export function campaignTone(results: {
  readonly tally: Tally;
  readonly complete: boolean;
}): ReturnType<typeof toneOf> {
  const valid = campaignVerdict(results);
  const hasFailures = Object.keys(results.tally.failures).length > 0;
  return valid === true && hasFailures ? 'unknown' : toneOf(valid);
}

/** Renders the cells of a campaign's matrix with the share of seeds that kept every promise. */
export function cellsTable({ cells }: Tally): Markup {
  return html`<div class="scroll" tabindex="0" role="group" aria-label="Cells">
    <table>
      <thead>
        <tr>
          <th>Cell</th>
          <th>Kept</th>
          <th>Failed</th>
          <th>Unknown</th>
          <th>Pass rate</th>
        </tr>
      </thead>
      <tbody>
        ${Object.entries(cells).map(([name, { valid, invalid, unknown }]) => {
          const all = valid + invalid + unknown;
          return html`<tr>
            <td>${showText(name, 80)}</td>
            <td>${formatCount(valid)}</td>
            <td>${formatCount(invalid)}</td>
            <td>${formatCount(unknown)}</td>
            <td>${all === 0 ? '' : percent(valid / all)}</td>
          </tr>`;
        })}
      </tbody>
    </table>
  </div>`;
}

/** Formats a share, such as `99.7 %`. It never rounds up to `100 %`. */
export function percent(share: number): string {
  if (share === 1 || share === 0) return `${share * 100} %`;
  const rounded = Math.min(99.9, Math.max(0.1, Math.round(share * 1000) / 10));
  return `${rounded.toFixed(1)} %`;
}

const MAX_KINDS = 3;

/** Renders the pass rates of targets by workloads, and those of single cells where several share a field. */
export function matrixSection({ campaign, tally }: CampaignRecord): Markup {
  const known = campaign.cells.filter(({ name }) => Object.hasOwn(tally.cells, name));
  const unique = [...new Map(known.map((cell) => [cell.name, cell])).values()];
  const targets = [...groupBy(unique, ({ settings }) => settings.target)];
  const workloads = [...new Set(unique.map(({ settings }) => settings.workload))];
  const fields = targets.length * workloads.length;
  return html`<section id="cells">
    <h2>${fields > 1 ? 'Targets and workloads' : 'Cells'}</h2>
    ${
      fields > 1 &&
      html`<div class="scroll" tabindex="0" role="group" aria-label="Targets and workloads">
        <table class="matrix">
          <thead>
            <tr>
              <th>Target</th>
              ${workloads.map((workload) => html`<th>${showText(workload, 60)}</th>`)}
            </tr>
          </thead>
          <tbody>
            ${targets.map(
              ([target, cells]) =>
                html`<tr>
                  <th scope="row">${showText(target, 60)}</th>
                  ${workloads.map((workload) => {
                    const names = cells.filter(({ settings }) => settings.workload === workload);
                    return matrixField(
                      names.map(({ name }) => name),
                      tally,
                    );
                  })}
                </tr>`,
            )}
          </tbody>
        </table>
      </div>`
    }
    ${
      fields > 1 && fields < Object.keys(tally.cells).length
        ? html`<h3>Cell by cell</h3>
            ${cellsTable(tally)}`
        : fields <= 1 && cellsTable(tally)
    }
  </section>`;
}

function matrixField(names: readonly string[], tally: CampaignRecord['tally']): Markup {
  const outcomes = names.flatMap((name) => tally.cells[name] ?? []);
  const [valid, invalid, unknown] = (['valid', 'invalid', 'unknown'] as const).map((outcome) =>
    outcomes.reduce((sum, one) => sum + one[outcome], 0),
  ) as [number, number, number];
  const all = valid + invalid + unknown;
  if (all === 0) return html`<td class="none"><span>no seed</span></td>`;
  const own = new Set(names);
  const failures = Object.entries(tally.failures).filter(([, { cell }]) => own.has(cell));
  const kinds = kindsByFrequency({ ...tally, failures: Object.fromEntries(failures) });
  const tone = invalid > 0 ? 'broken' : unknown > 0 ? 'unknown' : 'kept';
  return html`<td class="${tone}">
    <strong>${percent(valid / all)}</strong>
    <span>of ${pluralize(all, 'seed')}${names.length > 1 && ` in ${pluralize(names.length, 'cell')}`}</span>
    ${unknown > 0 && html`<span>${formatCount(unknown)} unknown</span>`}
    ${kinds.slice(0, MAX_KINDS).map(({ kind, seeds }) => html`<span>${showText(kind, 40)} ${formatCount(seeds)}×</span>`)}
    ${kinds.length > MAX_KINDS && html`<span>and ${pluralize(kinds.length - MAX_KINDS, 'more kind')}</span>`}
  </td>`;
}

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
export function plantedBugRows({ campaign, tally, saved: kept }: CampaignRecord): PlantedBugRow[] {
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
      .flatMap(({ counterexample: shrunk }) => shrunk?.size ?? [])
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

/** Maximum number of cells, and of kinds of faults, in a table that people can still read. */
const MAX_CELLS = 12;
const SHADES = 5;

/** Renders what the campaign covered: probes, kinds of faults, promises, and faults in each cell. */
export function coverageSection(record: CampaignRecord): Markup | false {
  const { tally } = record;
  const probes = Object.values(tally.probes);
  const faults = faultRows(tally);
  const claims = evidenceRows(tally);
  const shares = [
    ['Probes seen', probes.filter((count) => count > 0).length, probes.length],
    ['Kinds of faults that struck', faults.filter(({ struck }) => struck > 0).length, faults.length],
    [
      'Promises with enough evidence in each cell',
      claims.filter(({ isThin }) => !isThin).length,
      claims.length,
    ],
  ] as const;
  const known = shares.filter(([, , all]) => all > 0);
  return (
    known.length > 0 &&
    html`<section id="coverage">
      <h2>Coverage</h2>
      <ul class="shares">
        ${known.map(
          ([name, some, all]) =>
            html`<li>
              <span>${name}</span>
              <strong>${formatCount(some)} of ${formatCount(all)}</strong>
              <svg class="progress" viewBox="0 0 100 2" preserveAspectRatio="none" aria-hidden="true">
                <rect
                  class="${some === all ? 'all' : ''}"
                  width="${((some / all) * 100).toFixed(1)}"
                  height="2"
                />
              </svg>
            </li>`,
        )}
      </ul>
      ${faultsByCell(record)}
    </section>`
  );
}

/** Renders the number of operations under each kind of fault in each cell; darker means more. */
function faultsByCell({ tally: { cells, faults } }: CampaignRecord): Markup | false {
  const names = Object.keys(cells);
  const kinds = Object.keys(faults).sort();
  if (names.length < 2 || names.length > MAX_CELLS || kinds.length === 0) return false;
  const count = (cell: string, kind: string): number =>
    cells[cell]?.evidence[`operations under ${kind}`]?.observed ?? 0;
  const most = Math.max(1, ...names.flatMap((cell) => kinds.map((kind) => count(cell, kind))));
  const shade = (met: number): number =>
    met === 0 ? 0 : Math.max(1, Math.round((Math.log1p(met) / Math.log1p(most)) * SHADES));
  return html`<h3>Operations under each fault</h3>
    <div class="scroll" tabindex="0" role="group" aria-label="Operations under each fault">
      <table class="heat">
        <thead>
          <tr>
            <th>Cell</th>
            ${kinds.map((kind) => html`<th>${showText(kind, 30)}</th>`)}
          </tr>
        </thead>
        <tbody>
          ${names.map(
            (cell) =>
              html`<tr>
                <th scope="row">${showText(cell, 60)}</th>
                ${kinds.map((kind) => html`<td class="shade-${shade(count(cell, kind))}">${formatCount(count(cell, kind))}</td>`)}
              </tr>`,
          )}
        </tbody>
      </table>
    </div>`;
}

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
                    ${formatCount(least.observed)}× in
                    ${showText(least.cell, 80)}${isThin && html` <strong>(too little)</strong>`}
                  </td>
                  <td>${formatCount(least.required)}</td>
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
