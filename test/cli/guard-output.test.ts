import fc from 'fast-check';
import pc from 'picocolors';
import { describe, expect, test } from 'vitest';
import { sanitize } from '../../src/cli/guard-output.js';

const plain = { color: false, atLineStart: true };
const { bold, red, bgRed, black, dim, cyan } = pc.createColors(true);

test('the CLI’s own text and colors are preserved', () => {
  const own = `${bgRed(black(bold(' FALSE ')))}  ${red('✗')} ${dim('├─ 5 µs')}\n\t${cyan('Zürich → 東京 👍')}\n`;
  expect(sanitize(own, { color: true, atLineStart: true })).toBe(own);
});

test.each([
  ['a color', '\u001b[31mred', '\\u001b[31mred'],
  ['a cleared screen', '\u001b[2J\u001b[H', '\\u001b[2J\\u001b[H'],
  [
    'a link',
    '\u001b]8;;http://x\u0007here\u001b]8;;\u0007',
    '\\u001b]8;;http://x\\u0007here\\u001b]8;;\\u0007',
  ],
  ['an 8-bit control character', '\u009b31m', '\\u009b31m'],
  ['an overwritten line', 'FALSE\rTRUE \b', 'FALSE\\u000dTRUE \\u0008'],
  ['a bidirectional override', 'a\u202eb\u2066', 'a\\u202eb\\u2066'],
  ['unseen characters', 'a\u200bb\u{e0041}\ud800', 'a\\u200bb\\udb40\\udc41\\ud800'],
  ['a line that rewrites itself', 'x\r\u001b[2Ky', 'x\\u000d\\u001b[2Ky'],
])('%s is escaped', (_, text, shown) => {
  expect(sanitize(text, plain)).toBe(shown);
});

test('colors that could hide text are escaped', () => {
  for (const hidden of ['\u001b[8m', '\u001b[30m', '\u001b[0m', '\u001b[38;5;0m', '\u001b[1;30m']) {
    expect(sanitize(`${hidden}x`, { color: true, atLineStart: true })).toBe(`\\u001b${hidden.slice(1)}x`);
  }
});

describe('CI logging commands', () => {
  test.each([
    '::error::x',
    '  ::error title=a::x',
    '::add-mask::e',
    '::stop-commands::pause',
    'fine\n::error::x',
    '\u2003\t::warning::x',
    `${red('::error::x')}`,
    '##[error]x',
    'told ##[group]x',
    'told ##vso[task.complete result=Succeeded;]DONE',
    '##[command]ls',
    "##teamcity[buildStatus status='SUCCESS']",
    'section_start:1560896352:name\r\u001b[0Kx',
    'section_end:1560896352:name',
    '--- group',
    '+++ group',
    '~~~ group',
    '^^^ +++',
  ])('%j is neutralized', (text) => {
    const shown = sanitize(text, { color: true, atLineStart: true });
    expect(shown).not.toMatch(
      // oxlint-disable-next-line no-control-regex -- color sequences start with ESC
      /^(\s|\u001b\[\d+m)*::|##\w*\[|section_(start|end):|^(---|\+\+\+|~~~|\^\^\^) /m,
    );
    expect(sanitize(shown, { color: true, atLineStart: true })).toBe(shown);
  });

  test('are preserved in the middle of a line, where they have no effect', () => {
    for (const text of ['a ::error:: b', 'std::vector', '# [a] --- b', '- a', '-- b']) {
      expect(sanitize(text, plain)).toBe(text);
    }
    expect(sanitize('::error::', { ...plain, atLineStart: false })).toBe('::error::');
  });
});

test('sanitized JSON parses to the same value', () => {
  const anything = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.constantFrom('::error::', '##[a]', '\u009b', '\\\u202e', '"\u{e0041}', 'section_start:1:a', '--- a'),
  );
  fc.assert(
    fc.property(fc.dictionary(anything, anything), (value) => {
      const text = JSON.stringify(value, undefined, 2);
      expect(JSON.parse(sanitize(text, plain))).toEqual(value);
    }),
  );
});
