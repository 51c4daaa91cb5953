import { experiments } from '../../experiments/registry.js';
import type { Experiment } from '../../src/api/experiment.js';
import { findNamed } from '../../src/base/collections.js';

/** Returns a built-in experiment. */
export const experimentNamed = (name: string): Experiment =>
  findNamed('experiment', experiments, name, ({ id }) => id);
