import { InvalidArgumentError } from '@commander-js/extra-typings';
import { patternProblem } from '../api/verdict.js';
import type { Value } from '../history/event.js';
import { parseJson } from '../history/parse-json.js';
import type { Frequency } from '../search/campaign/regression.js';

const units: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** Reads `250ms`, `30s`, `1.5m` or `2h` as milliseconds; a bare number means seconds. */
export function parseDuration(text: string): number {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(text.trim());
  if (!match) throw new InvalidArgumentError('Expected a duration such as 250ms, 30s, 5m or 1h.');
  return Number(match[1]) * (units[match[2] ?? 's'] as number);
}

/** Reads a positive number. */
export function parsePositive(text: string): number {
  const number = Number(text);
  if (!(number > 0) || !Number.isFinite(number)) throw new InvalidArgumentError('Expected a number above 0.');
  return number;
}

/** Reads `0.9` or `90%` as a number from 0 to 1. */
export function parseShare(text: string): number {
  const [, digits, percent] = /^(\d+(?:\.\d+)?(?:e-\d+)?|\.\d+)(%?)$/.exec(text.trim()) ?? [];
  // Dividing by 100 would turn 99.9% into 0.9990000000000001.
  const share = Number(percent ? `${digits}e-2` : digits);
  if (!(share <= 1)) throw new InvalidArgumentError('Expected a share from 0 to 1, such as 0.9 or 90%.');
  return share;
}

/** Reads a regular expression, adding to the ones before. */
export function parsePattern(text: string, before: readonly string[] = []): string[] {
  const problem = patternProblem(text);
  if (problem !== undefined)
    throw new InvalidArgumentError(`Expected a regular expression for log lines, but ${problem}.`);
  return [...before, text];
}

/** Reads a whole number from 0. */
export function parseCount(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Expected a whole number.');
  return Number(text);
}

/** Reads a whole number from 1. */
export function parsePositiveCount(text: string): number {
  const count = parseCount(text);
  if (count === 0) throw new InvalidArgumentError('Expected a whole number above 0.');
  return count;
}

/** Reads `eu=3,us=2`: whole numbers above 0 with names. */
export function parseCounts(text: string): Record<string, number> {
  const counts = new Map<string, number>();
  for (const part of text.split(',')) {
    const [, name, count] = /^\s*([^=]+?)\s*=\s*(\d+)\s*$/.exec(part) ?? [];
    if (name === undefined || !(Number(count) > 0)) {
      throw new InvalidArgumentError(
        `Expected names with numbers above 0, such as eu=3,us=2; got "${part}".`,
      );
    }
    if (counts.has(name))
      throw new InvalidArgumentError(`Expected each name once, but "${name}" comes twice.`);
    counts.set(name, Number(count));
  }
  return Object.fromEntries(counts);
}

/** Reads `7/1000`: seven of a thousand failed. */
export function parseFrequency(text: string): Frequency {
  const [, failed, of] = /^(\d+)\/(\d+)$/.exec(text.trim())?.map(Number) ?? [];
  if (failed === undefined || !of || failed > of) {
    throw new InvalidArgumentError('Expected how many failed of how many, such as 7/1000.');
  }
  return { failed, of };
}

/** Reads `a,b,c`; `none` is the empty list. */
export function parseList(text: string): string[] {
  if (text === 'none') return [];
  return text
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '');
}

/** Reads `name=value`, adding to the ones before; numbers, `true`, `false` and other JSON stand for themselves. */
export function parseAssignment(text: string, before: Record<string, Value> = {}): Record<string, Value> {
  const index = text.indexOf('=');
  if (index < 1) throw new InvalidArgumentError('Expected name=value, such as w=3.');
  return { ...before, [text.slice(0, index).trim()]: wordOrJson(text.slice(index + 1).trim(), JSON.parse) };
}

/** Reads JSON: numbers, `true`, `null`, `"3"`; any other word stands for itself. */
export function parseValue(text: string): Value {
  return wordOrJson(text, parseJson);
}

function wordOrJson(text: string, parse: (text: string) => unknown): Value {
  try {
    return parse(text) as Value;
  } catch {
    return text;
  }
}
