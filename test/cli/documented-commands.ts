import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The repository root. */
export const root = join(import.meta.dirname, '..', '..');

/** Reads a file in the repository. */
export function textOf(file: string): string {
  return readFileSync(join(root, file), 'utf8');
}

/** Lists the matching files in a directory, relative to the repository root. */
export function filesIn(folder: string, name: RegExp): string[] {
  return readdirSync(join(root, folder))
    .filter((file) => name.test(file))
    .map((file) => `${folder}/${file}`);
}

/** Extracts the splitbrain commands from a text, as argument lists without `npx splitbrain`. */
export function commandsIn(text: string): string[][] {
  const joined = text
    .replace(/\\\n\s*/g, ' ')
    // Join the continuation lines of folded YAML.
    .replace(/(npx splitbrain [^\n`]*)\n\s+(?=--|\$(?! ))/g, '$1 ')
    .replace(/\$\{\{[^}]*\}\}/g, '1');
  return [...joined.matchAll(/npx splitbrain ([^\n`]*)/g)].map(([, line = '']) => {
    const [command = ''] = line.split(/ \|\| | ?; | ?\| | +#|'$|'\s*\]/);
    const words = command.trim().match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? [];
    return words.map((word) => word.replace(/["']/g, ''));
  });
}
