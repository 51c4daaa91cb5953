import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { isSafeRelativePath, writeFileAtomic } from '../../base/files.js';
import { parseJson } from '../../history/parser.js';

/**
 * Schema of an experiment's outcome. It holds texts for people instead of references, because later versions may have
 * other experiments.
 */
const outcomeSchema = z.looseObject({
  id: z.string(),
  /** The design under test, in a line. */
  design: z.string(),
  explanation: z.string(),
  /** The anomaly that the experiment must show, in a few words; absent where the design is sound. */
  shows: z.string().optional(),
  /** Anomalies that the experiment must never show. */
  never: z.array(z.string()),
  /** True if everything came out as the experiment says. */
  asSaid: z.boolean(),
  /**
   * The scripted run: whether it showed the anomaly (`shown`), the rules that it broke, those that it had no chance to
   * break (`unproven`), its values in sentences (`story`), and the path of its report in the store.
   */
  witness: z
    .looseObject({
      shown: z.boolean(),
      broken: z.array(z.string()),
      unproven: z.array(z.string()).default([]),
      explanation: z.array(z.string()).default([]),
      report: z.string().refine(isSafeRelativePath, 'must be a path inside the store'),
    })
    .optional(),
  /**
   * Random plans: their number (`seeds`), how many showed the anomaly, the number of the first one that did, counted from
   * 1, the rules that none had a chance to break (`unproven`), and a plan that broke some.
   */
  random: z
    .looseObject({
      seeds: z.number(),
      shown: z.number(),
      first: z.number().optional(),
      unproven: z.array(z.string()).default([]),
      broken: z.looseObject({ seed: z.string(), what: z.array(z.string()) }).optional(),
    })
    .optional(),
});

export type ExperimentOutcome = z.infer<typeof outcomeSchema>;

const tableSchema = z.looseObject({
  version: z.literal(1),
  /** Time at which the first experiment began, in ISO 8601. */
  startedAt: z.string(),
  commit: z.string().optional(),
  /** Seed of the random plans. */
  seed: z.string(),
  /** Kind of cluster on which the experiments ran. */
  cluster: z.string(),
  /** Number of experiments that were asked for. */
  asked: z.number(),
  outcomes: z.array(outcomeSchema),
});

/** Contents of `experiments.json`: the outcomes of experiments, in the order in which they ran. */
export type ExperimentTable = z.infer<typeof tableSchema>;

/** Thrown when an `experiments.json` is not one of this version. */
export class ExperimentTableError extends Error {
  override readonly name = 'ExperimentTableError';
}

const fileIn = (folder: string): string => join(folder, 'experiments.json');

/** Writes `experiments.json`. It is replaced in one step, so that readers never see half of it. */
export function writeExperimentTable(folder: string, table: ExperimentTable): void {
  writeFileAtomic(fileIn(folder), `${JSON.stringify(table, undefined, 2)}\n`);
}

/**
 * Reads `experiments.json`.
 * @throws ExperimentTableError when it cannot be read or is not one of this version
 */
export function readExperimentTable(folder: string): ExperimentTable {
  try {
    return tableSchema.parse(parseJson(readFileSync(fileIn(folder), 'utf8')));
  } catch (error) {
    const why = error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message;
    throw new ExperimentTableError(`${fileIn(folder)} is not a table of experiments of version 1: ${why}`);
  }
}
