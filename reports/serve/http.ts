import { closeSync, constants, createReadStream, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { extname } from 'node:path';
import { resolveInside } from '../../src/base/files.js';

/** A parsed request target: the parts of its path, decoded, and its query. */
export interface Asked {
  readonly parts: readonly string[];
  readonly query: URLSearchParams;
}

/**
 * Parses a request's target. `URL` is not used, because it would resolve `..`, encoded or not, before it can be refused.
 * @returns undefined when the path is not a plain one
 */
export function askedFor(target: string): Asked | undefined {
  const [path = '', ...rest] = target.split('?');
  if (!path.startsWith('/')) return undefined;
  try {
    const parts = path
      .slice(1)
      .split('/')
      .map((part) => decodeURIComponent(part));
    if (parts.some((part) => part.includes('/'))) return undefined;
    return { parts, query: new URLSearchParams(rest.join('?')) };
  } catch {
    // It is not UTF-8, or has a stray percent sign.
    return undefined;
  }
}

/** A response, either complete or to be streamed by whoever made it. */
export interface Answer {
  readonly status: number;
  readonly type: string;
  readonly policy: string;
  readonly body: string | Buffer;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Headers of every response. They keep pages of other sites from reading it or using it in any way. */
export const commonHeaders: Readonly<Record<string, string>> = {
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'X-Frame-Options': 'DENY',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Cache-Control': 'no-store',
};

/** Content security policy for texts and errors: no scripts, no requests, no frames. */
export const closedPolicy =
  "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; sandbox";

/** Returns a response of plain text, for programs and for errors. */
export function plain(status: number, text: string, headers: Readonly<Record<string, string>> = {}): Answer {
  return {
    status,
    type: 'text/plain; charset=utf-8',
    policy: closedPolicy,
    body: `${text}\n`,
    headers,
  };
}

/** Sends a response, without its body when the request was a `HEAD`. */
export function send(
  response: ServerResponse,
  { status, type, policy, body, headers = {} }: Answer,
  withBody: boolean,
): void {
  const bytes = typeof body === 'string' ? Buffer.from(body) : body;
  response.writeHead(status, {
    ...commonHeaders,
    ...headers,
    'Content-Security-Policy': policy,
    'Content-Type': type,
    'Content-Length': bytes.length,
  });
  response.end(withBody ? bytes : undefined);
}

const texts = new Set(['.json', '.jsonl', '.log', '.md', '.txt', '.xml', '.edn', '.js', '.css', '.svg']);

/** Number of bytes that are read to find a report's own policy, which stands at its beginning. */
const HEAD_BYTES = 4096;

/**
 * Sends a file of the store unchanged. The file may come from anybody, so it must not be able to do harm: reports run in
 * a sandbox without any way to load or send data, and everything else is sent as plain text or a download.
 * @returns false when there is no such file, and nothing was sent
 */
export function sendStoredFile(
  response: ServerResponse,
  store: string,
  path: string,
  withBody: boolean,
): boolean {
  const real = resolveInside(store, path);
  if (real === undefined) return false;
  let handle: number;
  try {
    // Does not follow a path that has become a symbolic link since it was resolved, and does not block on a pipe.
    handle = openSync(real, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') return false;
    send(response, plain(403, 'This file may not be read.'), withBody);
    return true;
  }
  const status = fstatSync(handle);
  if (!status.isFile()) {
    closeSync(handle);
    return false;
  }
  const kind = extname(real).toLowerCase();
  const isPage = kind === '.html';
  response.writeHead(200, {
    ...commonHeaders,
    'Content-Type': isPage
      ? 'text/html; charset=utf-8'
      : texts.has(kind)
        ? 'text/plain; charset=utf-8'
        : 'application/octet-stream',
    'Content-Security-Policy': isPage ? reportPolicy(headOf(handle)) : closedPolicy,
    'Content-Length': status.size,
  });
  if (!withBody || status.size === 0) {
    closeSync(handle);
    response.end();
    return true;
  }
  // A file that grows in the meantime is sent up to the length in the header.
  const stream = createReadStream('', { fd: handle, start: 0, end: status.size - 1 });
  stream.on('error', () => response.destroy());
  response.on('close', () => stream.destroy());
  stream.pipe(response);
  return true;
}

/**
 * Lists the names in a folder of the store, those of folders with a slash at the end; undefined where there is no such
 * folder.
 */
export function namesIn(store: string, path: string): readonly string[] | undefined {
  const real = resolveInside(store, path);
  if (real === undefined) return undefined;
  try {
    return readdirSync(real, { withFileTypes: true })
      .map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name))
      .sort();
  } catch {
    return undefined;
  }
}

/**
 * Returns the content security policy for a report: it runs in a sandbox, with only the scripts and styles whose hashes
 * it lists.
 */
export function reportPolicy(head: string): string {
  const [, own = ''] = /<meta http-equiv="Content-Security-Policy" content="([^"]*)"/.exec(head) ?? [];
  const hashes = (directive: string): string => {
    const [, sources = ''] = new RegExp(`(?:^|;)\\s*${directive} ([^;]*)`).exec(decoded(own)) ?? [];
    const known = sources.split(' ').filter((source) => /^'sha256-[A-Za-z0-9+/]{43}='$/.test(source));
    return known.length > 0 ? known.join(' ') : "'none'";
  };
  return [
    "default-src 'none'",
    `script-src ${hashes('script-src')}`,
    `style-src ${hashes('style-src')}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    'sandbox allow-scripts',
  ].join('; ');
}

const decoded = (attribute: string): string => attribute.replaceAll('&#39;', "'").replaceAll('&amp;', '&');

function headOf(handle: number): string {
  const buffer = Buffer.alloc(HEAD_BYTES);
  return buffer.toString('utf8', 0, readSync(handle, buffer, 0, HEAD_BYTES, 0));
}
