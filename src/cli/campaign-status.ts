import { formatCount, formatDuration } from '../base/format.js';
import type { Tally } from '../search/campaign/tally.js';
import { StatusLine } from './status-line.js';

/** Limits of a campaign, from which the remaining time is estimated. */
export interface CampaignStatusOptions {
  /** Milliseconds left when the status begins; undefined if only the number of seeds is limited. */
  readonly budgetMs: number | undefined;
  /** Number of seeds to run; undefined if only the time is limited. */
  readonly seeds: number | undefined;
  /** Number of seeds that had ended before. */
  readonly doneBefore: number;
}

/** Shows the progress of a campaign: one line that rewrites itself in a terminal, and elsewhere a line now and then. */
export class CampaignStatus {
  readonly #options: CampaignStatusOptions;
  readonly #line: StatusLine;
  readonly #began = performance.now();

  constructor(options: CampaignStatusOptions, stream?: NodeJS.WriteStream) {
    this.#options = options;
    this.#line = new StatusLine(stream);
  }

  show(tally: Tally): void {
    this.#line.show(() => this.#describe(tally, performance.now() - this.#began));
  }

  /** Removes the line, so that other output begins at the left. */
  clear(): void {
    this.#line.clear();
  }

  #describe({ seeds, simulatedMs, failures, probes }: Tally, elapsedMs: number): string {
    const { budgetMs, seeds: all, doneBefore } = this.#options;
    const rate = ((seeds - doneBefore) / elapsedMs) * 1000;
    const left = Math.min(
      budgetMs === undefined ? Infinity : Math.max(0, budgetMs - elapsedMs),
      all === undefined ? Infinity : ((all - seeds) / rate) * 1000,
    );
    const kinds = new Map<string, number>();
    for (const { failure, seeds: count } of Object.values(failures)) {
      const kind = failure?.kind ?? 'crash';
      kinds.set(kind, (kinds.get(kind) ?? 0) + count);
    }
    const unseen = Object.values(probes).filter((count) => count === 0).length;
    const broken = [...kinds].map(([kind, count]) => `${kind} ×${count}`).join(', ');
    return [
      `${formatCount(seeds)}${all === undefined ? '' : ` of ${formatCount(all)}`} seeds`,
      `${rate.toFixed(1)}/s`,
      `${formatDuration(simulatedMs * 1e6)} of runs`,
      broken === '' ? 'no failure' : broken,
      unseen > 0 && `${unseen} of ${Object.keys(probes).length} probes not yet seen`,
      Number.isFinite(left) && left > 0 && `${formatDuration(left * 1e6)} left`,
    ]
      .filter((part) => part !== false)
      .join(' · ');
  }
}
