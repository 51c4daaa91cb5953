import type { ExperimentTable } from '../../src/run/store/experiment-outcomes.js';
import { aboutManyRuns } from '../html/about-many-runs.js';
import { html } from '../html/markup.js';
import { experimentTable, experimentTableAnswer } from './page/table.js';

/**
 * Renders the outcomes of experiments as one HTML file that loads nothing else. Its links lead to the reports of the directed
 * schedules.
 * @param toStore the path from the page's folder to the store's
 * @throws Error when the pages' own code has not been built
 */
export function renderExperimentTable(table: ExperimentTable, toStore: string): string {
  return aboutManyRuns(experimentTableAnswer(table), html`${experimentTable(table, `${toStore}/`)}`);
}
