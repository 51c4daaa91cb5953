// Runs a node in the foreground: a clone of a repository whose files are logs. Clients read and append to them over HTTP.
// Usage: node clone.mjs FOLDER HOST PORT GIT_PORT MERGING URL…
// MERGING is `hub` to rebase onto the repository at the URL and push to it, or `anywhere` to fetch from the clones at the
// URLs and merge.
import { execFile, spawn } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

const [folder, host, port, gitPort, merging, ...urls] = process.argv.slice(2);
const isWithHub = merging === 'hub';
const clone = `${folder}/clone`;
const remotes = urls.map((_, index) => `remote${index}`);
/** The commit that clients see. With a hub, only pushed commits are visible. */
const shown = isWithHub ? `${remotes[0]}/main` : 'main';
/** Timeout of a fetch or push, which would otherwise hang during a partition, in milliseconds. */
const EXCHANGE_MS = 3000;
/** Maximum interval between two exchanges, in milliseconds. */
const PAUSE_MS = 500;

// Ignore the user's Git settings. Inside a Git hook, they would even point to another repository.
const env = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('GIT_'))),
  ...{ GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1', LC_ALL: 'C' },
  ...{ GIT_AUTHOR_NAME: 'user', GIT_AUTHOR_EMAIL: '', GIT_COMMITTER_NAME: 'user', GIT_COMMITTER_EMAIL: '' },
};
const run = promisify(execFile);
const gitWithin = async (timeout, ...words) => {
  const { stdout } = await run('git', words, { cwd: clone, env, timeout, maxBuffer: 2 ** 28 });
  return stdout;
};
const git = (...words) => gitWithin(0, ...words);

/** Creates the repositories. The hub appears last, so a node that is killed in the middle starts over. */
async function make() {
  for (const path of [clone, `${folder}/hub.new`]) rmSync(path, { recursive: true, force: true });
  mkdirSync(clone, { recursive: true });
  await git('init', '--quiet', '--initial-branch=main');
  await git('config', 'gc.auto', '0');
  for (const [index, remote] of remotes.entries()) await git('remote', 'add', remote, urls[index]);
  // Git's built-in merge driver for append-only files keeps the lines of both sides.
  writeFileSync(`${clone}/.gitattributes`, '*.log merge=union\n');
  await git('add', '.');
  // A fixed date gives all clones the same root commit.
  Object.assign(env, { GIT_AUTHOR_DATE: '@0 +0000', GIT_COMMITTER_DATE: '@0 +0000' });
  await git('commit', '--quiet', '--message=Begin');
  delete env.GIT_AUTHOR_DATE;
  delete env.GIT_COMMITTER_DATE;
  // Only the first node's is used.
  await git('clone', '--quiet', '--bare', '.', '../hub.new');
  renameSync(`${folder}/hub.new`, `${folder}/hub`);
}

/** Cleans up after killed Git commands. Committed data is kept. */
async function tidy() {
  for (const repository of [`${clone}/.git`, `${folder}/hub`])
    for (const path of readdirSync(repository, { recursive: true }))
      if (path.endsWith('.lock')) rmSync(`${repository}/${String(path)}`);
  await git('rebase', '--quit').catch(() => {});
  await git('checkout', '--quiet', '--force', 'main');
}

let last = Promise.resolve();
/** Runs an action on the working tree after all earlier actions have finished. */
const inTurn = (work) => (last = last.catch(() => {}).then(work));

/** Returns the visible values of all logs by name, or of one log. */
async function read(name = '*') {
  const found = await git('grep', '-e', '', shown, '--', `${name}.log`).catch((error) => {
    // This is the exit status if no line matches.
    if (error.code === 1) return '';
    throw error;
  });
  const logs = {};
  for (const [, log, value] of found.matchAll(/^[^:]*:([^:]*)\.log:(.*)$/gm)) {
    (logs[decodeURIComponent(log)] ??= []).push(JSON.parse(value));
  }
  return logs;
}

const append = (name, line) =>
  inTurn(async () => {
    appendFileSync(`${clone}/${name}.log`, `${line}\n`);
    await git('add', `${name}.log`);
    await git('commit', '--quiet', `--message=Append ${line} to ${name}`);
  });

/** Fetches from another repository and integrates its commits with the local ones. */
async function exchange(remote) {
  await gitWithin(EXCHANGE_MS, 'fetch', '--quiet', remote);
  await inTurn(() => git(...(isWithHub ? ['rebase'] : ['merge', '--no-edit']), '--quiet', `${remote}/main`));
  // The push is rejected if another clone has pushed in the meantime.
  if (isWithHub) await gitWithin(EXCHANGE_MS, 'push', '--quiet', remote, 'main');
}

/** Appends that are waiting for their commits to reach the hub. */
let waiting = [];

async function exchangeForever() {
  for (;;) {
    const served = waiting;
    waiting = [];
    const ended = await Promise.allSettled(remotes.map(exchange));
    const failed = ended.filter(({ status }) => status === 'rejected');
    for (const { reason } of failed) console.log(String(reason.stderr || reason.message).trim());
    if (failed.length > 0) waiting.unshift(...served);
    else for (const done of served) done();
    if (failed.length > 0 || waiting.length === 0) await sleep(Math.random() * PAUSE_MS);
  }
}

async function handle({ method, url }, content) {
  if (url === '/') return { tree: await git('rev-parse', 'main^{tree}'), logs: await read() };
  const key = decodeURIComponent(url.slice(1));
  // Prevent path traversal.
  const name = encodeURIComponent(key);
  if (method === 'GET') return (await read(name))[key] ?? [];
  await append(name, content);
  if (isWithHub) await new Promise((resolve) => waiting.push(resolve));
  return null;
}

await (existsSync(`${folder}/hub`) ? tidy() : make());
const daemon = [
  'daemon',
  `--listen=${host}`,
  `--port=${gitPort}`,
  '--reuseaddr',
  '--export-all',
  '--enable=receive-pack',
];
spawn('git', [...daemon, `--base-path=${folder}`], { env, stdio: 'inherit' }).on('exit', (code) =>
  process.exit(code ?? 1),
);
createServer((request, response) => {
  text(request)
    .then((content) => handle(request, content))
    .then(
      (value) => response.end(JSON.stringify(value)),
      (error) => response.writeHead(500).end(JSON.stringify(String(error.stderr || error.message))),
    );
}).listen(port, host);
void exchangeForever();
