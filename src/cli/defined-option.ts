import { Option } from 'commander';
import type { Notation } from '../run/settings.js';
import {
  parseAssignment,
  parseCount,
  parseCounts,
  parseDuration,
  parseList,
  parsePattern,
  parsePositive,
  parsePositiveCount,
  parseShare,
} from './parse-values.js';

const parsers: { readonly [notation in Notation]: (text: string, before: never) => unknown } = {
  text: String,
  number: parsePositive,
  whole: parseCount,
  count: parsePositiveCount,
  counts: parseCounts,
  duration: parseDuration,
  share: parseShare,
  patterns: parsePattern,
  list: parseList,
  assignment: parseAssignment,
};

/** An option that a setting or a parameter defines. Its value is stored under the name that this has in files. */
export class DefinedOption extends Option {
  private readonly field: string;

  constructor(
    field: string,
    definition: {
      readonly option: string;
      readonly notation?: Notation;
      readonly choices?: readonly string[];
    },
    help: string,
  ) {
    super(definition.option, help);
    this.field = field;
    const { notation, choices } = definition;
    if (choices) this.choices(choices);
    else if (notation) this.argParser((text, before) => parsers[notation](text, before as never));
  }

  override attributeName(): string {
    return this.field;
  }
}
