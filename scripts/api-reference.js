// Generates docs/api.md from the entry points in package.json: one line per export, with the first sentence of its
// docstring. A one-line comment above a group of exports becomes a heading. With --print, writes to standard output.

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const root = join(import.meta.dirname, '..');
const read = (path) => readFileSync(join(root, path), 'utf8');

/** What each entry point is for. */
const purposes = {
  '.': 'Defines targets, workloads, faults, checkers and reporters. See [Your own system](your-own-system.md).',
  './replica': 'Building blocks for code that runs on a `Host`. It imports no packages.',
  './checkers': 'Checks histories without running a system.',
  './experiment': 'Defines [experiments](experiments.md) and their scripted schedules.',
  './runner': 'Imports histories, generates plans and runs simulations from your own code.',
  './builtins': 'The built-in plug-ins.',
  './multi-leader': 'The [multi-leader store](multi-leader.md) with a custom conflict resolution rule.',
  './vitest':
    'Importing it adds the matchers `toBeLinearizable` and `toSatisfy` to `expect`. It has no exports.',
  './porcupine':
    'Re-exports all of [porcupine-ts](../packages/porcupine-ts/README.md), the linearizability checker.',
};

const DOCSTRING = String.raw`(?:/\*\*(?<doc>(?:(?!\*/)[^])*)\*/\n(?://.*\n)*)?`;
const DECLARATION = String.raw`export (?:async |abstract )?(?<keyword>function\*?|const|class|interface|type) (?<name>\w+)`;
const REEXPORT = String.raw`export (?:type )?\{(?<list>[^}]*)\} from '(?<source>[^']+)'`;
const GROUP = String.raw`(?<=\n\n)// (?<group>[^.\n]+)\n`;
const STATEMENT = new RegExp(`${GROUP}|^${DOCSTRING}(?:${DECLARATION}|${REEXPORT})`, 'gm');

/** Yields the exports of a module. Re-exports are resolved to their declarations. */
function* exportsOf(file) {
  let heading;
  const seen = new Set();
  for (const { groups } of read(file).matchAll(STATEMENT)) {
    const { group, doc, keyword, name, list, source } = groups;
    heading = group ?? heading;
    // Only the first overload of a function has a docstring.
    if (name && !seen.has(name)) yield { heading, name, doc, isType: /interface|type/.test(keyword) };
    seen.add(name);
    for (const item of list?.split(',').filter((text) => text.trim() !== '') ?? []) {
      const [original, alias = original] = item
        .trim()
        .replace(/^type /, '')
        .split(' as ');
      const declarations = source.startsWith('.')
        ? [...exportsOf(join(dirname(file), source.replace(/js$/, 'ts')))]
        : [];
      yield { doc, ...declarations.find((other) => other.name === original), heading, name: alias };
    }
  }
}

function firstSentence(doc) {
  const text = doc
    .replaceAll(/^\s*\* ?/gm, '')
    .split(/\n[@\n-]/)[0]
    .replaceAll(/\s+/g, ' ')
    .trim();
  // A period inside backticks or after an abbreviation does not end the sentence.
  return /^(?:`[^`]*`|et al\.|[^`])*?\.(?= |$)/.exec(text)?.[0] ?? text.replace(/:$/, '.');
}

const listed = new Set();

function section(subpath, file) {
  const lines = [`## \`splitbrain${subpath.slice(1)}\``, '', purposes[subpath]];
  if (!purposes[subpath]) throw new Error(`Describe the entry point ${subpath} in ${import.meta.filename}.`);
  const repeated = [];
  let currentHeading = null;
  for (const { heading, name, doc, isType } of exportsOf(file)) {
    if (!doc) throw new Error(`${name}, which ${file} exports, has no docstring.`);
    const line = `- \`${name}\`${isType ? ' (type)' : ''}: ${firstSentence(doc)}`;
    if (listed.has(line)) {
      repeated.push(`\`${name}\``);
      continue;
    }
    if (heading !== currentHeading) lines.push('', ...(heading ? [`### ${heading}`, ''] : []));
    currentHeading = heading;
    listed.add(line);
    lines.push(line);
  }
  if (repeated.length > 0) lines.push('', `Also exported, and described above: ${repeated.join(', ')}.`);
  return lines.join('\n');
}

const sections = Object.entries(JSON.parse(read('package.json')).exports)
  .filter(([, { types }]) => types)
  .map(([subpath, { types }]) => section(subpath, types.replace('./dist/', '').replace('.d.ts', '.ts')));

const page = `# API reference

<!-- Generated from docstrings. To update it, run: node scripts/api-reference.js -->

This page lists every export of the package. The type declarations have the details, including each field. The built-in
databases, workloads and experiments use only these exports, so their source is a good set of examples.

${sections.join('\n\n')}
`;

if (process.argv.includes('--print')) process.stdout.write(page);
else writeFileSync(join(root, 'docs/api.md'), page);
