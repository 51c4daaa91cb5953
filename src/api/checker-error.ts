import type { Guarantee } from './checker.js';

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
