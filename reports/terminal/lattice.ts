import { showName } from '../../src/base/escape.js';
import { pluralize } from '../../src/base/format.js';
import type { Aspect, LatticePart } from '../../src/check/pipeline/breakdown.js';
import { describeStrongest, describeWeakest } from '../model/guarantees.js';
import { listAll, listSome } from '../model/phrases.js';
import { toneOf } from '../model/verdict.js';
import { indent, Terminal, type TerminalOptions } from './text.js';

const MAX_NAMES = 8;

/** Prints which guarantees hold for which keys or sessions, in the order given. */
export function renderLatticeParts(
  by: Aspect,
  parts: readonly LatticePart[],
  options: TerminalOptions,
): string {
  const terminal = new Terminal(options);
  const lines = parts.flatMap(({ names, lattice: { strongestHeld, weakestBroken }, timedOut }) => {
    const isDecided = strongestHeld.length > 0 && !timedOut;
    const tone = weakestBroken.length > 0 ? 'failed' : toneOf(isDecided || 'unknown');
    const shown = names.map((name) => (name === '' ? 'no key' : showName(name, 40)));
    const list = names.length > MAX_NAMES ? listSome(shown, MAX_NAMES) : listAll(shown);
    return [
      `  ${terminal.symbol(tone)} ${pluralize(names.length, by)}: ${list}${timedOut ? ' (timed out)' : ''}`,
      ...indent(terminal.paragraphs([describeWeakest(weakestBroken), describeStrongest(strongestHeld)])),
    ];
  });
  const empty = terminal.palette.dim(`  The history has no ${by}s.`);
  return terminal.section(`Results by ${by}`, lines.length > 0 ? lines : [empty]).join('\n');
}
