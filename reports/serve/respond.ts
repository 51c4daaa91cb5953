import type { ServerResponse } from 'node:http';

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
