import { humanize } from '../base/format.js';
import { formatJson } from '../history/json.js';
import type { History, Operation } from '../history/operation.js';
import {
  type Checker,
  type CheckerDefinition,
  defineChecker,
  type Findings,
  type FoundAnomaly,
  type Guarantee,
  indexOf,
  isName,
} from './checker.js';

/** The definition of a project's own guarantee. It needs a name, and a search for anomalies; all else is optional. */
export type OwnCheckerDefinition = Pick<CheckerDefinition, 'guarantee' | 'find'> &
  Partial<Pick<CheckerDefinition, 'summary' | 'operations' | 'dataTypes' | 'suits' | 'what'>>;

/**
 * Makes a checker of a project's own guarantee. It ignores operations that it does not know.
 * @throws TypeError when the guarantee has no name, or there is no search
 */
export function defineOwnChecker({ operations, ...definition }: OwnCheckerDefinition): Checker {
  const { guarantee, find, summary: meaning = '' } = definition;
  if (!isName(guarantee) || typeof find !== 'function') {
    throw new TypeError(
      'A checker needs the name of its guarantee, in small letters with hyphens, and a search: defineChecker({ guarantee: "one-passenger-a-seat", find(history) { … } }).',
    );
  }
  const checker = defineChecker({
    title: humanize(guarantee),
    what: 'chances to fail',
    ...definition,
    meaning,
    find: (history, settings) => ownFindings(guarantee, history, (given) => find(given, settings)),
  });
  return {
    ...checker,
    ...(operations && { operations }),
    check(history, settings) {
      const { guarantee: name, ...found } = checker.check(history, settings);
      return { guarantee: name, ...(meaning !== '' && { meaning }), ...found };
    },
  };
}

/**
 * Runs the search of a project's own checker, and validates its result.
 * @throws CheckerError that shows a valid result, when the search throws or returns something else
 */
export function ownFindings(
  guarantee: Guarantee,
  history: History,
  search: (history: History) => Findings<FoundAnomaly>,
): Findings<FoundAnomaly> {
  // Other checkers judge the same operations afterwards.
  Object.freeze(history.operations);
  let findings: Findings<FoundAnomaly>;
  try {
    findings = search(history);
  } catch (error) {
    throw new CheckerError(guarantee, `threw an error: ${traceOf(error)}`);
  }
  const wrong = whyNoAnswer(findings, new Set(history.operations.map(({ index }) => index)));
  if (wrong !== undefined) throw new CheckerError(guarantee, `gave a wrong answer: ${wrong}`);
  return findings;
}

/** Returns the error's message, and its place in the project's code. */
function traceOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const place = error.stack?.split('\n').find((line) => /^ +at /.test(line));
  return place === undefined ? String(error) : `${String(error)}\n${place}`;
}

function whyNoAnswer(findings: unknown, known: ReadonlySet<number>): string | undefined {
  if (findings instanceof Promise) return 'it is a promise, but a history is judged at once.';
  if (!isObject(findings)) return `expected an object, got ${shown(findings)}.`;
  const { anomalies, checked } = findings;
  if (!Array.isArray(anomalies)) return `\`anomalies\` must be a list, but is ${shown(anomalies)}.`;
  if (!Number.isSafeInteger(checked) || (checked as number) < 0) {
    return `\`chances\` must be a whole number from 0, but is ${shown(checked)}.`;
  }
  for (const [index, anomaly] of (anomalies as readonly unknown[]).entries()) {
    const why = whyNoAnomaly(anomaly, known);
    if (why !== undefined) return `\`anomalies[${index}]\` ${why}`;
  }
  return undefined;
}

function whyNoAnomaly(anomaly: unknown, known: ReadonlySet<number>): string | undefined {
  if (!isObject(anomaly)) return `must be an object, but is ${shown(anomaly)}.`;
  const { operations, text, kind, key } = anomaly;
  if (!Array.isArray(operations) || operations.length === 0) {
    return `must name the operations that show it, but its \`operations\` are ${shown(operations)}.`;
  }
  const strange = (operations as readonly unknown[]).find((one) => !known.has(indexOf(one as Operation)));
  if (strange !== undefined || operations.includes(undefined)) {
    return `names an operation that the history does not have: ${shown(strange)}.`;
  }
  if (text !== undefined && typeof text !== 'string') return `has a \`text\` that is none: ${shown(text)}.`;
  if (key !== undefined && typeof key !== 'string') return `has a \`key\` that is no text: ${shown(key)}.`;
  if (kind !== undefined && !isName(kind)) {
    return `has a \`kind\` that is no name in small letters, such as sold-twice: ${shown(kind)}.`;
  }
  return undefined;
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

function shown(value: unknown): string {
  if (typeof value === 'function' || value === undefined) return typeof value;
  try {
    const text = formatJson(value);
    return text.length > 200 ? `${text.slice(0, 200)}…` : text;
  } catch {
    return typeof value;
  }
}

/** Thrown when a project's own checker threw an error or gave an invalid answer; the message shows a valid one. */
export class CheckerError extends Error {
  override readonly name = 'CheckerError';

  constructor(guarantee: Guarantee, what: string) {
    super(`The checker of ${guarantee} ${what}\n${RIGHT}`);
  }
}

const RIGHT = `A right answer of its \`find(history)\`, here with one anomaly:
  { chances: 12, anomalies: [{ operations: [first, second], text: 'Seat 12A was sold twice.' }] }
\`chances\` says how often the guarantee could have been seen to fail; \`operations\` are some of \`history.operations\`.`;
