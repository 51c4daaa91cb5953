import { parseEvents } from '../../../src/history/formats/import.js';
import type { History } from '../../../src/history/operation.js';
import { pair } from '../../../src/history/pair.js';

/**
 * Returns a sequential history. Each line is `process f argument → result` in EDN. The result is `fail`, `info` or a
 * value, and defaults to the argument.
 */
export function fromLines(...lines: readonly string[]): History {
  const text = lines.map((line) => {
    const [, process, f, input, output = input] = /^(\S+) (\S+) (.*?)(?: → (.*))?$/.exec(
      line,
    ) as unknown as string[];
    const event = (type: string, value: string | undefined): string =>
      `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}\n`;
    const end = output === 'fail' || output === 'info' ? event(output, input) : event('ok', output);
    return event('invoke', input) + end;
  });
  return pair(parseEvents(text.join(''), 'edn'));
}
