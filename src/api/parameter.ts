import type { z } from 'zod';

/** A parameter of a guarantee. The command line, the schema of verdicts and the types of promises come from it. */
export interface Parameter {
  readonly schema: z.ZodType;
  /** The option of the command line, with its placeholder. */
  readonly option: string;
  /** Notation of its value on the command line; absent if the option has no value. */
  readonly notation?: 'count' | 'whole' | 'share' | 'duration';
  /** Description for `--help`. */
  readonly help: string;
  /** True if the guarantee can be judged without it. Otherwise one of the guarantee's parameters must be given. */
  readonly isOptional?: true;
}

/** The parameters of a guarantee, by name. */
export type Parameters = { readonly [name: string]: Parameter };

/** Values of parameters. */
export type ValuesOf<Known extends Parameters> = {
  readonly [name in keyof Known]?: z.output<Known[name]['schema']>;
};
