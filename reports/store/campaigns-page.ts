import { groupBy } from '../../src/base/collections.js';
import { pluralize } from '../../src/base/format.js';
import type { CampaignSummary } from '../../src/run/store/campaign-summary.js';
import type { StoreListing } from '../../src/run/store/store-index.js';
import { nightOf, trendOf } from '../../src/search/campaign/trend.js';
import { trendPanels } from '../campaign/page/trend-section.js';
import { html, type Markup } from '../html/markup.js';
import { campaignRow, cellWords } from './campaign-row.js';
import { storeDocument } from './document.js';

/** Maximum number of campaigns listed for each matrix. */
const MAX_LISTED = 60;

/** Renders all campaigns of a store. Those with the same matrix are grouped, with their trend. */
export function campaignsPage({ campaigns }: StoreListing, store: string): string {
  const groups = [...groupBy(campaigns, ({ matrix }) => matrix).values()];
  return storeDocument({
    title: 'Campaigns',
    place: 'Campaigns',
    store,
    content: html`<header class="verdict">
        <h1>Campaigns</h1>
        <p class="lead">
          ${campaigns.length === 0 ? 'There is none here yet: splitbrain torture makes one.' : `${pluralize(campaigns.length, 'campaign')} of ${pluralize(groups.length, 'matrix', 'matrices')}, newest first.`}
        </p>
      </header>
      ${groups.map(matrixSection)}`,
  });
}

function matrixSection(campaigns: readonly CampaignSummary[], at: number): Markup {
  const [newest] = campaigns;
  const whole = campaigns.filter(({ running, blob }) => !running && blob.shard.count === 1);
  const nights = trendOf(whole.map(({ blob }) => nightOf(blob)));
  const title = newest ? cellWords(newest.blob.campaign.cells.map(({ name }) => name)) : '';
  return html`<section aria-labelledby="matrix-${at}">
    <h2 id="matrix-${at}">${title}</h2>
    ${trendPanels(nights)}
    <ul class="judgements campaigns">
      ${campaigns.slice(0, MAX_LISTED).map(campaignRow)}
    </ul>
    ${campaigns.length > MAX_LISTED && html`<p class="empty">and ${pluralize(campaigns.length - MAX_LISTED, 'older campaign')}</p>`}
  </section>`;
}
