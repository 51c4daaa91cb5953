import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { isSafeRelativePath, writeFileAtomic } from '../../base/files.js';
import { parseJson } from '../../history/parser.js';

/** The schema of an experiment's outcome. It contains text rather than references, because experiments may change. */
const outcomeSchema = z.looseObject({
  id: z.string(),
  /** The design under test, in one line. */
  design: z.string(),
  description: z.string(),
  /** The anomaly that the experiment must produce. Absent if the design is sound. */
  shows: z.string().optional(),
  /** The anomalies that it must never produce. */
  never: z.array(z.string()),
  /** Whether the outcome was as expected. */
  asExpected: z.boolean(),
  /**
   * The scripted run: whether it produced the anomaly, the rules that it violated or did not exercise, its
   * explanation, and the path of its report in the store.
   */
  witness: z
    .looseObject({
      shown: z.boolean(),
      violated: z.array(z.string()),
      unexercised: z.array(z.string()).default([]),
      explanation: z.array(z.string()).default([]),
      report: z.string().refine(isSafeRelativePath, 'must be a path inside the store'),
    })
    .optional(),
  /**
   * The random plans: how many ran, how many produced the anomaly, the first of those (from 1), the rules that none
   * exercised, and a plan that violated a rule.
   */
  random: z
    .looseObject({
      seeds: z.number(),
      shown: z.number(),
      first: z.number().optional(),
      unexercised: z.array(z.string()).default([]),
      violated: z.looseObject({ seed: z.string(), what: z.array(z.string()) }).optional(),
    })
    .optional(),
});

/** The outcome of one experiment. */
export type ExperimentOutcome = z.infer<typeof outcomeSchema>;

const tableSchema = z.looseObject({
  version: z.literal(1),
  /** The start time, in ISO 8601. */
  startedAt: z.string(),
  commit: z.string().optional(),
  /** The seed of the random plans. */
  seed: z.string(),
  cluster: z.string(),
  /** The number of experiments that were requested. */
  total: z.number(),
  outcomes: z.array(outcomeSchema),
});

/** The contents of `experiments.json`: the outcomes of experiments, in the order in which they ran. */
export type ExperimentTable = z.infer<typeof tableSchema>;

/** Thrown if `experiments.json` is invalid. */
class ExperimentTableError extends Error {
  override readonly name = 'ExperimentTableError';
}

const fileIn = (folder: string): string => join(folder, 'experiments.json');

/** Writes `experiments.json` atomically. */
export function writeExperimentTable(folder: string, table: ExperimentTable): void {
  writeFileAtomic(fileIn(folder), `${JSON.stringify(table, undefined, 2)}\n`);
}

/**
 * Reads `experiments.json`.
 * @throws ExperimentTableError if it is unreadable or invalid
 */
export function readExperimentTable(folder: string): ExperimentTable {
  try {
    return tableSchema.parse(parseJson(readFileSync(fileIn(folder), 'utf8')));
  } catch (error) {
    const why = error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message;
    throw new ExperimentTableError(
      `${fileIn(folder)} is invalid or was written by an older version of splitbrain: ${why}`,
    );
  }
}
