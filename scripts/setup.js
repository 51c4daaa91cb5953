// Sets up a clone: installs the packages in package-lock.json, then builds. It imports nothing from node_modules,
// which may not exist yet.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');
const run = (command, args) =>
  execFileSync(command, args, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'] });
const npm = process.platform === 'win32' ? 'npm.cmd' : 'npm';
// `npm ci` requires the optional packages of every platform, which some registries lack. `--no-save` installs the
// locked versions without modifying the lockfile.
const flags = ['--no-save', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];

const [major, minor] = process.versions.node.split('.').map(Number);
if (major < 20 || (major === 20 && minor < 19)) {
  console.error(`splitbrain needs Node 20.19 or newer; this is ${process.version}.`);
  process.exit(254);
}

/** The lockfile that node_modules was installed from, so that an unchanged clone skips the installation. */
const stamp = join(root, 'node_modules', '.splitbrain-lock');
const lock = createHash('sha256')
  .update(readFileSync(join(root, 'package-lock.json')))
  .digest('hex');
const installed = existsSync(stamp) && readFileSync(stamp, 'utf8') === lock;
if (!installed) {
  console.log('Installing packages…');
  // Remove the file instead of overwriting it, because clones may share it through hard links.
  rmSync(stamp, { force: true });
  run(npm, ['install', ...flags]);
  writeFileSync(stamp, lock);
}

run(process.execPath, [join(root, 'scripts', 'build.js')]);
