// Runs a node in the foreground: a clone of a repository whose files are logs. Over HTTP, users read them and append lines.
// Usage: node clone.mjs FOLDER HOST PORT GIT_PORT MERGING URL…
// MERGING is `hub` for a clone that moves its commits behind those of the hub at the URL, and pushes them there; or `anywhere` for one
// that merges what it pulls from the clones at the URLs.
import { execFile, spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

const [folder, host, port, gitPort, merging, ...urls] = process.argv.slice(2);
const isWithHub = merging === 'hub';
const clone = `${folder}/clone`;
const remotes = urls.map((_, index) => `remote${index}`);
/** Commit that users see. A clone of the hub shows only what the hub has. */
const shown = isWithHub ? `${remotes[0]}/main` : 'main';
/** Maximum milliseconds for an exchange with another repository, which would wait without end where the network is cut. */
const EXCHANGE_MS = 3000;
/** Maximum milliseconds between two exchanges. */
const PAUSE_MS = 500;

// The settings of whoever runs this play no part. Where a hook of Git does, they would even name another repository.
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

async function make() {
  await git('config', 'gc.auto', '0');
  for (const [index, remote] of remotes.entries()) await git('remote', 'add', remote, urls[index]);
  // Git’s own way to merge files to which everybody appends, such as lists of changes: the lines of both sides stay.
  writeFileSync(`${clone}/.gitattributes`, '*.log merge=union\n');
  await git('add', '.');
  // All clones begin with the same commit, so it has the same time.
  Object.assign(env, { GIT_AUTHOR_DATE: '@0 +0000', GIT_COMMITTER_DATE: '@0 +0000' });
  await git('commit', '--quiet', '--message=Begin');
  delete env.GIT_AUTHOR_DATE;
  delete env.GIT_COMMITTER_DATE;
  // Only that of the first node is used.
  await git('clone', '--quiet', '--bare', '.', '../hub');
}

/** Removes what killed commands of git have left behind. Everything that was committed stays. */
async function tidy() {
  for (const repository of [`${clone}/.git`, `${folder}/hub`])
    for (const path of readdirSync(repository, { recursive: true }))
      if (path.endsWith('.lock')) rmSync(`${repository}/${String(path)}`);
  await git('rebase', '--quit').catch(() => {});
  await git('checkout', '--quiet', '--force', 'main');
}

let last = Promise.resolve();
/** Does something to the files of the clone when all that was begun before has ended. */
const inTurn = (work) => (last = last.catch(() => {}).then(work));

/** Returns the values in all logs that users see, by name, or only those in one. */
async function read(name = '*') {
  const found = await git('grep', '-e', '', shown, '--', `${name}.log`).catch((error) => {
    // So it ends if there is no line.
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

/** Fetches what another repository has, and brings it together with the clone's own commits. */
async function exchange(remote) {
  await gitWithin(EXCHANGE_MS, 'fetch', '--quiet', remote);
  await inTurn(() => git(...(isWithHub ? ['rebase'] : ['merge', '--no-edit']), '--quiet', `${remote}/main`));
  // This is refused if somebody else has pushed since.
  if (isWithHub) await gitWithin(EXCHANGE_MS, 'push', '--quiet', remote, 'main');
}

/** Those who wait until the hub has their commits. */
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

async function answer({ method, url }, content) {
  if (url === '/') return { tree: await git('rev-parse', 'main^{tree}'), logs: await read() };
  const key = decodeURIComponent(url.slice(1));
  // No name leads out of the clone.
  const name = encodeURIComponent(key);
  if (method === 'GET') return (await read(name))[key] ?? [];
  await append(name, content);
  if (isWithHub) await new Promise((resolve) => waiting.push(resolve));
  return null;
}

mkdirSync(clone, { recursive: true });
await git('init', '--quiet', '--initial-branch=main');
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
    .then((content) => answer(request, content))
    .then(
      (value) => response.end(JSON.stringify(value)),
      (error) => response.writeHead(500).end(JSON.stringify(String(error.stderr || error.message))),
    );
}).listen(port, host);
void exchangeForever();
