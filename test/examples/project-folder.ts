import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';

const root = join(import.meta.dirname, '..', '..');
const made: string[] = [];
afterAll(() => made.forEach((folder) => rmSync(folder, { recursive: true, force: true })));

/** Creates a user's project with these files and the package installed. It is removed after the tests. */
export function projectFolder(files: Readonly<Record<string, string>>): string {
  const folder = emptyFolder();
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules', 'splitbrain'));
  return withFiles(folder, files);
}

/** The same, but with the package as published, which contains only the `files` of package.json. */
export function packedProjectFolder(files: Readonly<Record<string, string>>): string {
  const folder = emptyFolder();
  const modules = join(folder, 'node_modules');
  mkdirSync(join(modules, 'splitbrain'), { recursive: true });
  for (const name of readdirSync(join(root, 'node_modules'))) {
    symlinkSync(join(root, 'node_modules', name), join(modules, name));
  }
  const words = ['pack', '--silent', '--ignore-scripts', '--pack-destination', folder];
  const tarball = execFileSync('npm', words, { cwd: root, encoding: 'utf8' }).trim();
  const into = ['-C', join(modules, 'splitbrain'), '--strip-components=1'];
  execFileSync('tar', ['-xzf', join(folder, tarball), ...into]);
  return withFiles(folder, files);
}

function emptyFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'splitbrain-project-')));
  made.push(folder);
  return folder;
}

function withFiles(folder: string, files: Readonly<Record<string, string>>): string {
  const all = { 'package.json': '{ "type": "module" }', ...files };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(join(folder, name, '..'), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}
