// Runs a node in the foreground: a browser on which each pad is open, and on the first node Etherpad's server as well.
// Usage: node node.mjs FOLDER HOST PORT SERVER_PORT SERVER AFTER_CUT PAD…
// SERVER is the address of Etherpad's server, which this node runs if DATABASE says what the server keeps pads in. AFTER_CUT is `reconnect`
// or `reload`: what becomes of a page whose connection was lost.
// Over HTTP, users ask for the text that they see, type words into it and erase some.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Page } from './page.mjs';

const [folder, host, port, serverPort, server, afterCut, ...pads] = process.argv.slice(2);
const url = `http://${server}`;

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

/** Page of each pad, as it was loaded last. */
const pages = new Map();
/** Beginning of what Etherpad knows its authors by. */
const browser = `t.${randomBytes(10).toString('hex')}`;

/** Maximum milliseconds until the server answers, before a user tries again to load a page. */
const LOADED_WITHIN_MS = 3000;

/** Loads the page of a pad as soon as the server answers. */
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
  pages.set(pad, new Page({ url, pad, token, staysAfterCut: afterCut === 'reconnect', ended }));
}
for (const pad of pads) void load(pad);

/** Returns the text that a user sees, without the end of the last line, which Etherpad always shows. */
function textOf(pad) {
  const text = pages.get(pad)?.text;
  if (text === undefined) throw new Error('The page is loading');
  return text.slice(0, -1);
}

/** Types a text where a share `at` of the words ends, or erases the word there. Returns what was typed or erased. */
async function edit(pad, { text, at }) {
  const words = textOf(pad).match(/[^ ]+ ?| /g) ?? [];
  const before =
    text === undefined
      ? Math.min(words.length - 1, Math.floor(at * words.length))
      : Math.round(at * words.length);
  const start = words.slice(0, before).join('').length;
  const erased = text === undefined ? words[before] : '';
  if (erased === undefined) return { refused: 'There is no word to erase' };
  if (!pages.get(pad).isOpen) return { refused: 'The page lets nobody edit while it connects again' };
  await pages.get(pad).replace(start, erased.length, text ?? '');
  return { done: text ?? erased };
}

async function answer({ method, url }, content) {
  const pad = decodeURIComponent(url.slice(1));
  if (pad !== '') return method === 'GET' ? textOf(pad) : edit(pad, content);
  if (method === 'GET') return Object.fromEntries(pads.map((pad) => [pad, { value: textOf(pad) }]));
  // Whoever asks so wants to know whether all pages are connected.
  const open = pads.map((pad) => pages.get(pad)).filter((page) => page?.isOpen);
  await Promise.all(open.map((page) => page.hear()));
  return open.length === pads.length;
}

createServer((request, response) => {
  (request.method === 'GET' ? Promise.resolve() : json(request))
    .then((content) => answer(request, content))
    .then(
      (value) => response.end(JSON.stringify(value)),
      (error) => response.writeHead(500).end(JSON.stringify(error.message)),
    );
}).listen(port, host);
