import type { CheckResult } from '../../../src/api/checker.js';
import { showText } from '../../../src/base/escape.js';
import { formatCount, formatDuration } from '../../../src/base/format.js';
import type { Value } from '../../../src/history/event.js';
import { showValue } from '../../../src/history/show-value.js';

/** A number that a checker recorded, in words: `never read`, `12`. */
export interface FactWords {
  readonly name: string;
  readonly value: string;
}

/** Describes the numbers that a checker recorded about the whole history. Those without words are left out. */
export function factsWords({ facts = {} }: Pick<CheckResult, 'facts'>): readonly FactWords[] {
  return Object.entries(facts).flatMap(([name, value]) => {
    if (value === null) return [];
    const words = showText(
      name.replace(/Ms$/, '').replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`),
      60,
    );
    return [{ name: words, value: valueWords(value) }];
  });
}

function valueWords(value: Value): string {
  if (typeof value === 'number') return formatCount(value);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return showValue(value, 40);
  return Object.entries(value)
    .flatMap(([part, count]) => {
      if (typeof count !== 'number') return [];
      const quantile = Object.hasOwn(quantiles, part) ? quantiles[part] : undefined;
      return quantile === undefined
        ? `${showText(part, 40)} ${formatCount(count)}`
        : `${quantile} ${formatDuration(count * 1e6)}`;
    })
    .join(', ');
}

/** Names of quantiles, which are in milliseconds. Other numbers are counts. */
const quantiles: Readonly<Record<string, string>> = {
  p50: 'median',
  p95: '95 %',
  p99: '99 %',
  max: 'longest',
};
