// Streams the progress of running campaigns to open pages as server-sent events.

import type { ServerResponse } from 'node:http';
import type { CampaignSummary } from '../../src/search/store/campaign-summary.js';
import { StoreIndex } from '../../src/search/store/store-index.js';
import { responseHeaders, STRICT_POLICY } from './http.js';
import { liveContent, type LiveView } from './pages/campaigns.js';

const UPDATE_INTERVAL_MS = 1_000;
/** Number of recent samples from which the current rate is computed. */
const RATE_WINDOW = 10;
const MAX_SAMPLES = 120;
/** Maximum number of open event streams. A browser opens at most six. */
const MAX_SUBSCRIBERS = 32;

interface Sample {
  /** Milliseconds since the epoch. */
  readonly time: number;
  readonly seeds: number;
}

interface Watch {
  readonly subscribers: Set<ServerResponse>;
  readonly samples: Sample[];
}

/** The campaigns that pages are following. The store is polled only while there is a subscriber. */
export class LiveCampaigns {
  readonly #index: StoreIndex;
  readonly #watches = new Map<string, Watch>();
  #timer: NodeJS.Timeout | undefined;

  constructor(index: StoreIndex) {
    this.#index = index;
  }

  /** Returns the current state of a campaign, or undefined if there is none at this path. */
  view(path: string): LiveView | undefined {
    const summary = this.#index.campaign(path);
    return summary && viewOf(summary, this.#watches.get(path)?.samples ?? []);
  }

  /** Streams events until the campaign finishes. Returns false if it does not exist or too many streams are open. */
  subscribe(path: string, response: ServerResponse): boolean {
    const count = [...this.#watches.values()].reduce((sum, { subscribers }) => sum + subscribers.size, 0);
    if (count >= MAX_SUBSCRIBERS || !this.#index.campaign(path)) return false;
    response.writeHead(200, responseHeaders('text/event-stream', STRICT_POLICY));
    const watch = this.#watches.get(path) ?? { subscribers: new Set(), samples: [] };
    this.#watches.set(path, watch);
    watch.subscribers.add(response);
    response.on('close', () => {
      watch.subscribers.delete(response);
      if (watch.subscribers.size === 0) this.#watches.delete(path);
      if (this.#watches.size === 0) this.close();
    });
    this.#publish(path, watch);
    this.#timer ??= setInterval(() => {
      for (const entry of this.#watches) this.#publish(...entry);
    }, UPDATE_INTERVAL_MS);
    return true;
  }

  /** Closes all streams. */
  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const { subscribers } of this.#watches.values()) for (const response of subscribers) response.end();
    this.#watches.clear();
  }

  #publish(path: string, { subscribers, samples }: Watch): void {
    const summary = this.#index.campaign(path);
    if (summary) samples.push({ time: Date.now(), seeds: summary.blob.tally.seeds });
    if (samples.length > MAX_SAMPLES) samples.shift();
    const event = summary?.running ? 'progress' : 'ended';
    const data = JSON.stringify({ html: summary ? liveContent(viewOf(summary, samples)).text : '' });
    for (const response of subscribers) {
      // A slow client misses updates, which would otherwise pile up in memory.
      if (response.writableNeedDrain) continue;
      response.write(`event: ${event}\ndata: ${data}\n\n`);
      if (event === 'ended') response.end();
    }
  }
}

function viewOf(summary: CampaignSummary, samples: readonly Sample[]): LiveView {
  const { blob, running } = summary;
  const rates = samples.slice(1).map(({ seeds, time }, index) => {
    const previous = samples[index] as Sample;
    return ((seeds - previous.seeds) / Math.max(1, time - previous.time)) * 1000;
  });
  if (!running) return { ...summary, rates };
  const { since, doneBefore, budgetMs = Infinity, seeds = Infinity } = running;
  const elapsedMs = Math.max(1, Date.now() - Date.parse(since));
  const overall = ((blob.tally.seeds - doneBefore) / elapsedMs) * 1000;
  const recent = rates.slice(-RATE_WINDOW);
  const rate = recent.length < 3 ? overall : recent.reduce((sum, sample) => sum + sample, 0) / recent.length;
  const remainingMs = Math.max(
    0,
    Math.min(budgetMs - elapsedMs, ((seeds - blob.tally.seeds) / overall) * 1000),
  );
  return { ...summary, rates, rate, ...(Number.isFinite(remainingMs) && { remainingMs }) };
}
