import type { Catalog } from '../../run/catalog.js';
import type { RunSettings } from '../../run/settings.js';
import type { Blob } from './campaign-files.js';
import type { CampaignFolder } from './campaign-folder.js';
import type { SeedPool } from './seed-pool.js';
import type { Night } from './trend.js';

/** A campaign whose seeds have ended, and the settings for its conclusion. */
export interface Conclusion {
  readonly folder: CampaignFolder;
  readonly blob: Blob;
  readonly pool: SeedPool;
  readonly catalog: Catalog;
  /** Milliseconds to spend on making a failure smaller; 0 leaves failures as they are. */
  readonly shrinkBudgetMs: number;
  /** Number of times that what failed on a real cluster is run there again. */
  readonly reruns: number;
  /** Results of earlier campaigns with the same matrix. */
  readonly earlier: readonly Night[];
  /** Returns the command that makes a run with these settings. */
  readonly commandFor: (settings: RunSettings) => string;
  /** Ends the search for smaller plans; what was found until then is kept. */
  readonly signal: AbortSignal;
  /** Called with the present step in words, and with an empty text after the last one. */
  readonly onStep?: (words: string) => void;
}
