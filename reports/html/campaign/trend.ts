import { showText } from '../../../src/base/escape.js';
import { formatCount, pluralize } from '../../../src/base/format.js';
import type { TrendEntry } from '../../../src/search/campaign/trend.js';
import { html, type Markup } from '../base/markup.js';
import { percent } from './tables.js';

/** Maximum number of nights shown, the newest ones. */
const MAX_NIGHTS = 60;
/** Maximum number of kinds of failures with a picture of their own, the most frequent ones. */
const MAX_KINDS = 12;
const MAX_NAMED = 8;
/** Minimum number of columns in a picture. With fewer nights there is room for those to come. */
const FEWEST_PLACES = 12;
const WIDTH = 240;
const HEIGHT = 64;

/** Renders how campaigns with the same matrix developed from night to night; nothing where this is the first. */
export function trendSection(nights: readonly TrendEntry[]): Markup | false {
  return (
    nights.length > 1 &&
    html`<section id="trend">
      <h2>Trend</h2>
      <p class="lead">
        This campaign and ${pluralize(nights.length - 1, 'earlier one')} of the same cells and settings.
      </p>
      ${trendPanels(nights)}
    </section>`
  );
}

/** Renders the trend as small pictures in which the same column is the same night; nothing for a single night. */
export function trendPanels(all: readonly TrendEntry[]): Markup | false {
  const nights = all.slice(-MAX_NIGHTS);
  const last = nights.at(-1);
  if (nights.length < 2 || !last) return false;
  const kinds = kindsIn(nights);
  const rates = nights.map(({ rate }) => rate ?? 0);
  return html`<div class="trend">
    <ul class="panels">
      ${panel('Pass rate', percentOf(passRate(last)), passRateDiagram(nights))}
      ${panel(
        'Seeds per second',
        last.rate === undefined ? '–' : last.rate.toFixed(1),
        columns(nights, rates, 'rate', (rate) => `${rate.toFixed(1)} per second`),
      )}
      ${panel('New and gone failures', last.appeared ? `${last.appeared.length} new, ${last.vanished?.length ?? 0} gone` : '–', comings(nights))}
      ${kinds.map((kind) =>
        panel(
          showText(kind, 40),
          `${formatCount(ofKind(last, kind))} of ${formatCount(last.seeds)}`,
          columns(
            nights,
            nights.map((night) => ofKind(night, kind) / Math.max(1, night.seeds)),
            'kind',
            (share) => `${percent(share)} of its seeds`,
          ),
        ),
      )}
    </ul>
    ${changes(last)} ${table(nights)}
  </div>`;
}

function kindsIn(nights: readonly TrendEntry[]): string[] {
  const sums = new Map<string, number>();
  for (const { kinds } of nights)
    for (const [kind, seeds] of Object.entries(kinds)) sums.set(kind, (sums.get(kind) ?? 0) + seeds);
  return [...sums]
    .sort(([a, x], [b, y]) => y - x || (a < b ? -1 : 1))
    .slice(0, MAX_KINDS)
    .map(([kind]) => kind);
}

const ofKind = ({ kinds }: TrendEntry, kind: string): number =>
  Object.hasOwn(kinds, kind) ? (kinds[kind] as number) : 0;

function passRate({ valid, seeds }: TrendEntry): number | undefined {
  return seeds === 0 ? undefined : valid / seeds;
}

const percentOf = (share: number | undefined): string => (share === undefined ? '–' : percent(share));

function panel(title: string, now: string, diagram: Markup): Markup {
  return html`<li>
    <h3>${title}</h3>
    <p class="now">${now}</p>
    ${diagram}
  </li>`;
}

const day = ({ startedAt }: TrendEntry): string => showText(startedAt.slice(0, 16).replace('T', ' '), 20);
const placeWidth = (nights: readonly TrendEntry[]): number => WIDTH / Math.max(FEWEST_PLACES, nights.length);

function frame(label: string, content: Markup): Markup {
  return html`<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${label}">${content}</svg>`;
}

/** Draws the pass rate of each night; nights without a failure have another colour. */
function passRateDiagram(nights: readonly TrendEntry[]): Markup {
  const shares = nights.map(passRate);
  const known = shares.filter((share) => share !== undefined);
  const least = Math.min(...known, 1);
  // Differences near 100 % matter, so the scale begins just below the worst night.
  const bottom = least === 1 ? 0.9 : Math.max(0, least - (1 - least) * 0.15);
  const y = (share: number): number => 6 + (1 - (share - bottom) / (1 - bottom)) * (HEIGHT - 12);
  const regions = shares.flatMap((share, index) =>
    share === undefined ? [] : [{ at: index, x: (index + 0.5) * placeWidth(nights), y: y(share), share }],
  );
  return frame(
    `Pass rate of ${nights.length} nights, from ${percentOf(shares[0])} to ${percentOf(shares.at(-1))}`,
    html`<line class="axis" x1="0" x2="${WIDTH}" y1="6" y2="6" />
      <polyline
        class="pass"
        points="${regions.map((place) => `${place.x.toFixed(1)},${place.y.toFixed(1)}`).join(' ')}"
      />
      ${regions.map(
        ({ at, x, y: height, share }) =>
          html`<circle
            class="${share === 1 ? 'kept' : 'broken'}"
            cx="${x.toFixed(1)}"
            cy="${height.toFixed(1)}"
            r="${nights.length > 30 ? 2 : 3}"
          >
            <title>${day(nights[at] as TrendEntry)}: ${percent(share)}</title>
          </circle>`,
      )}`,
  );
}

function columns(
  nights: readonly TrendEntry[],
  figures: readonly number[],
  name: string,
  words: (figure: number) => string,
): Markup {
  const most = Math.max(...figures, 1e-9);
  const width = placeWidth(nights);
  return frame(
    `${nights.length} nights, the last ${words(figures.at(-1) ?? 0)}, at most ${words(most < 1e-8 ? 0 : most)}`,
    html`<line class="axis" x1="0" x2="${WIDTH}" y1="${HEIGHT - 0.5}" y2="${HEIGHT - 0.5}" /> ${figures.map(
        (figure, index) => {
          const height = (figure / most) * (HEIGHT - 6);
          return html`<rect
            class="${name}"
            x="${(index * width + Math.min(2, width * 0.15)).toFixed(1)}"
            y="${(HEIGHT - height).toFixed(1)}"
            width="${Math.max(1, width - Math.min(4, width * 0.3)).toFixed(1)}"
            height="${height.toFixed(1)}"
          >
            <title>${day(nights[index] as TrendEntry)}: ${words(figure)}</title>
          </rect>`;
        },
      )}`,
  );
}

/** Draws the number of new failures upwards, and of those that are gone downwards. */
function comings(nights: readonly TrendEntry[]): Markup {
  const counts = nights.map(
    ({ appeared = [], vanished = [] }) => [appeared.length, vanished.length] as const,
  );
  const most = Math.max(1, ...counts.flat());
  const width = placeWidth(nights);
  const middle = HEIGHT / 2;
  const bar = (index: number, count: number, name: string, up: boolean): Markup | false => {
    const height = (count / most) * (middle - 3);
    return (
      count > 0 &&
      html`<rect
        class="${name}"
        x="${(index * width + Math.min(2, width * 0.15)).toFixed(1)}"
        y="${(up ? middle - height : middle).toFixed(1)}"
        width="${Math.max(1, width - Math.min(4, width * 0.3)).toFixed(1)}"
        height="${height.toFixed(1)}"
      >
        <title>${day(nights[index] as TrendEntry)}: ${formatCount(count)} ${name}</title>
      </rect>`
    );
  };
  return frame(
    `New and gone failures of ${nights.length} nights`,
    html`${counts.map(([fresh, gone], index) => [bar(index, fresh, 'new', true), bar(index, gone, 'gone', false)])}
      <line class="axis" x1="0" x2="${WIDTH}" y1="${middle}" y2="${middle}" />`,
  );
}

/** Lists the failures that are new in the last night, and those that are gone. */
function changes({ appeared = [], vanished = [] }: TrendEntry): Markup | false {
  const list = (title: string, tone: string, names: readonly string[]): Markup | false =>
    names.length > 0 &&
    html`<div class="${tone}">
      <dt>${title}</dt>
      <dd>
        ${names.slice(0, MAX_NAMED).map((name) => html`<span>${showText(name, 160)}</span> `)}
        ${names.length > MAX_NAMED && html`<span>and ${formatCount(names.length - MAX_NAMED)} more</span>`}
      </dd>
    </div>`;
  return (
    appeared.length + vanished.length > 0 &&
    html`<dl class="rests changes">
      ${list('New in the last night', 'broken', appeared)}
      ${list('Gone since the night before', 'kept', vanished)}
    </dl>`
  );
}

function table(nights: readonly TrendEntry[]): Markup {
  return html`<details>
    <summary>${pluralize(nights.length, 'night')} as a table</summary>
    <div class="scroll" tabindex="0" role="group" aria-label="Nights">
      <table>
        <thead>
          <tr>
            <th>Begun</th>
            <th>Commit</th>
            <th>Seeds</th>
            <th>Pass rate</th>
            <th>Failed</th>
            <th>Unknown</th>
            <th>New</th>
            <th>Gone</th>
            <th>Seeds per second</th>
          </tr>
        </thead>
        <tbody>
          ${[...nights].reverse().map(
            (night) =>
              html`<tr>
                <td>${day(night)}</td>
                <td>
                  ${night.commit === undefined ? '' : html`<code>${showText(night.commit.slice(0, 12), 20)}</code>`}
                </td>
                <td>${formatCount(night.seeds)}${!night.complete && ', cut off'}</td>
                <td>${percentOf(passRate(night))}</td>
                <td>${formatCount(night.invalid)}</td>
                <td>${formatCount(night.unknown)}</td>
                <td>${night.appeared?.length ?? ''}</td>
                <td>${night.vanished?.length ?? ''}</td>
                <td>${night.rate === undefined ? '' : night.rate.toFixed(1)}</td>
              </tr>`,
          )}
        </tbody>
      </table>
    </div>
  </details>`;
}
