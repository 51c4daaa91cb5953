import type { Body } from '../../api/message.js';

/**
 * Flips one bit of a message. Returns the message as a receiver without checksums reads it, or undefined if it can no
 * longer be parsed.
 * @param unit returns numbers uniform in [0, 1), which choose the bit
 */
export function damaged(body: Body, unit: () => number): Body | undefined {
  const text = JSON.stringify(body);
  const place = Math.floor(unit() * text.length);
  const flipped = String.fromCharCode(text.charCodeAt(place) ^ (1 << Math.floor(unit() * 4)));
  try {
    const read: unknown = JSON.parse(text.slice(0, place) + flipped + text.slice(place + 1));
    if (typeof read !== 'object' || read === null) return undefined;
    // Receivers refuse unknown names of fields, but believe any value.
    return namesIn(read) === namesIn(body) && (read as Body).type === body.type ? (read as Body) : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the names of all fields, also of those inside others, as text. */
function namesIn(value: unknown): string {
  if (typeof value !== 'object' || value === null) return '';
  const fields = Object.entries(value).map(([name, inner]) => `${name}${namesIn(inner)}`);
  return `{${fields.sort().join()}}`;
}
