import { z } from 'zod';

const share = z.number().min(0).max(1);

/** Returns why a text is not a regular expression; undefined if it is one. */
export function patternProblem(pattern: string): string | undefined {
  try {
    return new RegExp(pattern).test('') ? 'it matches every line, even an empty one' : undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

const pattern = z.string().superRefine((text, context) => {
  const problem = patternProblem(text);
  if (problem !== undefined) context.addIssue(`expected a regular expression for log lines, but ${problem}`);
});

/** Schemas of what a run must achieve besides the claims of its target. Settings and plans share them. */
export const requirementSchemas = {
  /** Share of operations that must be served; less is a failure. */
  minAvailability: share.optional(),
  /** Regular expressions; a log line that matches one is a failure. */
  failOnLog: z.array(pattern).readonly().optional(),
  // Thresholds of the evidence that a pass needs, with defaults in run-evidence.ts.
  minSuccess: share.optional(),
  minExecuted: share.optional(),
  minRecovery: share.optional(),
  minDuringFaults: z.int().nonnegative().optional(),
  maxOutageMs: z.number().nonnegative().optional(),
};

/** What a run must achieve besides the claims of its target. */
export type Requirements = Readonly<z.infer<z.ZodObject<typeof requirementSchemas>>>;

/** Returns the requirements that are set in settings, options or a plan, without any other field. */
export function requirementsIn(given: Requirements): Requirements {
  const names = Object.keys(requirementSchemas) as (keyof Requirements)[];
  return Object.fromEntries(
    names.flatMap((name) => (given[name] === undefined ? [] : [[name, given[name]]])),
  );
}
