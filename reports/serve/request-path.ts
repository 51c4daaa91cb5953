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
