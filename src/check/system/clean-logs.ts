import { defineChecker } from '../../api/checker.js';
import { showText } from '../../base/escape.js';
import { pluralize } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';

/** Clean logs: no node logs a line that matches a forbidden pattern. The controller records matches in the history. */
export const cleanLogs = defineChecker({
  guarantee: 'clean-logs',
  title: 'Clean logs',
  meaning: 'No node logs a line that matches a pattern of --fail-on-log.',
  appliesTo: ({ logScan }) => logScan !== undefined,
  what: 'operations while the logs were watched',
  find({ logScan, operations }) {
    if (!logScan) {
      const why =
        'No logs were searched: that takes --fail-on-log, a run that finishes, and nodes that splitbrain starts itself.';
      return { anomalies: [], checked: 0, why };
    }
    return {
      anomalies: logScan.matches.map((facts) => ({ kind: 'forbidden-log-line', operations: [], facts })),
      checked: operations.length,
      facts: { lines: logScan.lines },
    };
  },
  anomalies: {
    /** A node logged a line that matches a forbidden pattern. */
    'forbidden-log-line': {
      headline: () => 'Forbidden log line',
      explain(explainer) {
        const [node, pattern, line] = ['node', 'pattern', 'line'].map((name) => explainer.fact(name));
        if (typeof node !== 'string' || typeof pattern !== 'string' || typeof line !== 'string')
          return undefined;
        const count = pluralize(Number(explainer.fact('count')), 'line');
        return {
          sentence: say`Node ${showText(node, 40)} logged ${count} matching /${showText(pattern, 100)}/, the first: ${strong(showText(line, 400))}`,
        };
      },
    },
  },
});
