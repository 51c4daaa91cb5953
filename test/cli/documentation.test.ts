import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { enterDocumentationFolder, leaveDocumentationFolder, withRealNames } from './documentation-folder.js';
import { commandsIn, filesIn, textOf } from './documented-commands.js';
import { documentedOutcomes } from './documented-outcomes.js';
import { runInProcess } from './run-in-process.js';
import { scaleDown } from './scale-down.js';

/**
 * Where commands are documented. The page about torture makes the regression that others speak of; the one about a system of
 * one's own is a project by itself, which `test/examples` runs.
 */
const pages = [
  ...new Set(['docs/torture.md', 'README.md', ...filesIn('docs', /\.md$/), 'examples/histories/README.md']),
].filter((page) => !/your-own-system|maelstrom|servers/.test(page));
const texts = pages.map((page) => [page, textOf(page)] as const);
// Their other examples are those of the pages with other numbers, and are held to be understood elsewhere.
for (const command of ['check', 'report']) {
  const { out } = await runInProcess([command, '--help']);
  texts.push([`${command} --help`, out]);
}

/** Each command once, with the first text that has it. */
const commands = new Map<string, { readonly place: string; readonly words: readonly string[] }>();
for (const [place, text] of texts) {
  for (const words of commandsIn(text)) {
    const command = words.join(' ');
    if (!commands.has(command)) commands.set(command, { place, words });
  }
}

/** Presses Ctrl-C once `report --serve` has printed its address. */
function endWhenServed(): (out: string) => void {
  let isEnding = false;
  return (out) => {
    if (isEnding || !out.startsWith('http')) return;
    isEnding = true;
    setImmediate(() => process.emit('SIGINT', 'SIGINT'));
  };
}

/** Texts compare equal however their lines are broken. */
const inOneLine = (text: string): string => text.replace(/\s+/g, ' ').trim();

beforeAll(enterDocumentationFolder);
afterAll(leaveDocumentationFolder);

describe('every documented command ends and shows as the text says', () => {
  test.each([...commands].map(([command, { place, words }]) => [place, command, words] as const))(
    '%s: splitbrain %s',
    async (_place, command, words) => {
      const { exit = [0], shows = '' } = documentedOutcomes[command] ?? {};
      const real = withRealNames(scaleDown(words));
      const { code, out, err } = await runInProcess(
        real,
        words.includes('--serve') ? endWhenServed() : undefined,
      );
      expect(exit, `${real.join(' ')}\n${out.slice(0, 2000)}\n${err}`).toContain(code);
      expect(inOneLine(out)).toContain(shows);
    },
  );

  test('no outcome is written down for a command that is documented no more', () => {
    expect(Object.keys(documentedOutcomes).filter((command) => !commands.has(command))).toEqual([]);
  });
});

describe('what a page quotes is what the command prints', () => {
  test.each([
    ['README.md', '✗ Read-your-writes violation on', 'demo'],
    ['docs/histories.md', ' FAIL   2 guarantees', 'check examples/histories/bank.edn'],
    ['docs/histories.md', 'error: A read of the register', 'check examples/histories/initial-value.edn'],
    ['docs/verdicts.md', 'Results by key\n      ✗', 'check examples/histories/register.jsonl --by key'],
    ['docs/experiments.md', 'SL10a  fencing', 'experiment SL10a --seeds 0'],
  ])('%s: %s', async (page, beginning, command) => {
    const text = textOf(page);
    const from = text.indexOf(beginning);
    expect(from).toBeGreaterThan(0);
    const [quote = ''] = text.slice(from).split(/\n(?=\S)/);
    const { out, err } = await runInProcess(command.split(' '));
    const printed = inOneLine(`${out}error: ${err}`);
    for (const line of quote.split('\n')) expect(printed).toContain(inOneLine(line));
  });
});
