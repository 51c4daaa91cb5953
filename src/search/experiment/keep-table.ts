import { join, relative, sep } from 'node:path';
import { renderExperimentTable } from '../../../reports/html/experiment/page.js';
import { writeFileAtomic } from '../../base/files.js';
import { createFolderInside, createUniqueFolder, datedName } from '../../run/store-paths.js';
import { currentCommit } from '../../run/version.js';
import {
  type ExperimentOutcome,
  type ExperimentTable,
  writeExperimentTable,
} from '../store/experiment-outcomes.js';

/** Settings with which experiments are run. */
export interface ExperimentTableSettings {
  readonly store: string;
  /** Seed of the random plans. */
  readonly seed: string;
  readonly cluster: string;
  /** Number of experiments that will run. */
  readonly asked: number;
}

/**
 * Writes the outcomes of experiments to `<store>/experiments/<time>-<seed>`, with an HTML page. The files are updated as soon
 * as an experiment has ended.
 */
export class ExperimentTableKeeper {
  readonly path: string;
  readonly #store: string;
  #table: ExperimentTable;

  constructor({ store, seed, cluster, asked }: ExperimentTableSettings, at = new Date()) {
    this.path = createUniqueFolder(join(createFolderInside(store, 'experiments'), datedName(at, seed)));
    this.#store = store;
    const commit = currentCommit();
    const about = { startedAt: at.toISOString(), ...(commit !== undefined && { commit }) };
    this.#table = { version: 1, ...about, seed, cluster, asked, outcomes: [] };
  }

  note(outcome: ExperimentOutcome): void {
    this.#table = { ...this.#table, outcomes: [...this.#table.outcomes, outcome] };
    writeExperimentTable(this.path, this.#table);
    const toStore = relative(this.path, this.#store).split(sep).join('/');
    writeFileAtomic(join(this.path, 'index.html'), renderExperimentTable(this.#table, toStore));
  }
}
