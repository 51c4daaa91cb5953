// Runs a node in the foreground: an emulated browser with every pad open and, on the first node, the Etherpad server.
// Usage: node node.mjs FOLDER HOST PORT SERVER_PORT SERVER ON_DISCONNECT PAD…
// SERVER is the address of the Etherpad server. This node runs it if DATABASE is set to a storage backend.
// JOURNAL_MODE is the journal mode of SQLite.
// ON_DISCONNECT is `reconnect` or `reload`. Clients read and edit the pads over HTTP.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Page } from './page.mjs';

const [folder, host, port, serverPort, server, onDisconnect, ...pads] = process.argv.slice(2);
const url = `http://${server}`;

// Etherpad has no setting for the journal mode, but SQLite stores WAL mode in the database file.
if (process.env.DATABASE === 'sqlite' && process.env.JOURNAL_MODE === 'wal') {
  const { Database } = createRequire(import.meta.url)('sqlite3');
  const database = new Database(`${folder}/pads`);
  await promisify(database.exec).call(database, 'PRAGMA journal_mode = WAL');
  await promisify(database.close).call(database);
}

if (process.env.DATABASE) {
  const files = ['--settings', `${process.cwd()}/settings.json`, '--sessionkey', `${folder}/session-key`];
  const env = { ...process.env, HOST: host, PORT: serverPort, FILE: `${folder}/pads` };
  const words = ['src/node/server.js', ...files, '--apikey', `${folder}/api-key`];
  const running = spawn('node', words, { cwd: '/opt/etherpad', env, stdio: 'inherit' });
  running.on('exit', (code) => process.exit(code ?? 1));
} else {
  // A node counts as started when all of its ports are open.
  createServer().listen(serverPort, host);
}

/** The most recently loaded page of each pad. */
const pages = new Map();
/** Prefix of the tokens by which Etherpad identifies authors. */
const browser = `t.${randomBytes(10).toString('hex')}`;

/** Time to wait for the server before reloading a page, in milliseconds. */
const LOADED_WITHIN_MS = 3000;

/** Loads the page of a pad as soon as the server responds. */
async function load(pad) {
  const isThere = async () => {
    const signal = AbortSignal.timeout(LOADED_WITHIN_MS);
    return (await fetch(`${url}/p/${pad}`, { signal })).ok;
  };
  while (!(await isThere().catch(() => false))) await sleep(200);
  const ended = (reason) => {
    console.log(`${pad}: ${reason}`);
    void load(pad);
  };
  const token = `${browser}-${pads.indexOf(pad)}`;
  pages.set(pad, new Page({ url, pad, token, reconnects: onDisconnect === 'reconnect', ended }));
}
for (const pad of pads) void load(pad);

/** Returns the visible text, without the trailing newline that Etherpad always adds. */
function textOf(pad) {
  const text = pages.get(pad)?.text;
  if (text === undefined) throw new Error('The page is loading');
  return text.slice(0, -1);
}

/** Types or erases a word at the relative position `at`, and returns that word. */
async function edit(pad, { text, at }) {
  const words = textOf(pad).match(/[^ ]+ ?| /g) ?? [];
  const before =
    text === undefined
      ? Math.min(words.length - 1, Math.floor(at * words.length))
      : Math.round(at * words.length);
  const start = words.slice(0, before).join('').length;
  const erased = text === undefined ? words[before] : '';
  if (erased === undefined) return { refused: 'There is no word to erase' };
  if (!pages.get(pad).isOpen) return { refused: 'The page is read-only while it reconnects' };
  await pages.get(pad).replace(start, erased.length, text ?? '');
  return { done: text ?? erased };
}

async function handle({ method, url }, content) {
  const pad = decodeURIComponent(url.slice(1));
  if (pad !== '') return method === 'GET' ? textOf(pad) : edit(pad, content);
  if (method === 'GET') return Object.fromEntries(pads.map((pad) => [pad, { value: textOf(pad) }]));
  // This request asks whether all pages are connected.
  const open = pads.map((pad) => pages.get(pad)).filter((page) => page?.isOpen);
  await Promise.all(open.map((page) => page.hear()));
  return open.length === pads.length;
}

createServer((request, response) => {
  (request.method === 'GET' ? Promise.resolve() : json(request))
    .then((content) => handle(request, content))
    .then(
      (value) => response.end(JSON.stringify(value)),
      (error) => response.writeHead(500).end(JSON.stringify(error.message)),
    );
}).listen(port, host);
