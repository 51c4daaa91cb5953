import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { builtIn } from '../../../src/cli/builtins.js';
import { experimentNamed } from '../../experiments/experiment-named.js';

const folder = join(import.meta.dirname, '../../../docs/databases');
const pages = readdirSync(folder).filter((name) => name !== 'README.md');

const overview = readFileSync(join(folder, 'README.md'), 'utf8');

test('each finding has a corresponding experiment', () => {
  const rows = overview.split('\n').filter((line) => /^\| +(\[.*)?\|.*`/.test(line));
  expect(rows.length).toBeGreaterThan(20);
  for (const row of rows) {
    const name = /`([\w-]+)` *\|$/.exec(row)?.[1] ?? row;
    expect(experimentNamed(name).shows, name).toBeDefined();
  }
});

test('each real database has a page, which the overview links to', () => {
  for (const page of pages) expect(overview).toContain(`(${page})`);
  const databases = readdirSync(join(folder, '../../targets/databases'), { withFileTypes: true });
  const targets = builtIn.targets.map(({ name }) => name);
  for (const { name } of databases) if (targets.includes(name)) expect(pages).toContain(`${name}.md`);
});

test.each(pages)('%s documents each option of its target, and lists the default first', (page) => {
  const text = readFileSync(join(folder, page), 'utf8');
  const defaults = builtIn.target(page.replace('.md', '')).options(3).parse({});
  const table = /^\| option .*?\n\n/ms.exec(text)?.[0] ?? '';
  for (const [option, value] of Object.entries(defaults)) {
    expect(text).toMatch(new RegExp(`\\b${option}\\b`));
    const first = new RegExp(`^\\| \`${option}\` +\\| \`(.*?)\``, 'm').exec(table)?.[1];
    if (table.includes(`| \`${option}\` `)) expect(first, option).toBe(String(value as string));
  }
});
