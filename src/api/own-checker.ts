import { humanize } from '../base/format.js';
import { type Checker, isName } from './checker.js';
import { type CheckerDefinition, defineChecker } from './define-checker.js';
import { ownFindings } from './own-findings.js';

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
