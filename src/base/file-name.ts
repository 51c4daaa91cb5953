import { z } from 'zod';

/**
 * Maximum length of a name in bytes. File systems allow 255, which leaves room for a timestamp, a number or `.json`.
 */
const MAX_BYTES = 100;

/** Letters and digits of any script, and punctuation that is not special to file systems or shells. */
const allowed = String.raw`\p{L}\p{M}\p{N}_.+@=, -`;
const validName = new RegExp(`^[\\p{L}\\p{N}_][${allowed}]*(?<![. ])$`, 'u');
const disallowed = new RegExp(`[^${allowed}]|\\p{DI}`, 'gu');

/** Reserved device names on Windows, with any extension. */
const device = /^(con|prn|aux|nul|conin\$|conout\$|com[\d¹²³]|lpt[\d¹²³]) *(\.|$)/i;

/** Returns why a string is not a portable file name, as a predicate such as `is empty`, or undefined if it is one. */
export function fileNameProblem(text: string): string | undefined {
  if (text === '') return 'is empty';
  if (Buffer.byteLength(text) > MAX_BYTES) return `is longer than ${MAX_BYTES} bytes`;
  if (device.test(text)) return 'is a reserved device name on Windows';
  if (validName.test(text) && text.search(disallowed) === -1) return undefined;
  return 'must start with a letter, a digit or "_", contain only those, spaces and "-.+@=,", and not end with a dot or a space';
}

/**
 * Converts untrusted text, such as a node name or a seed, to a file name. Such text must never become part of a path
 * in any other way.
 * @returns the text itself if it is a valid file name, otherwise a sanitized version
 */
export function fileNameFor(text: string): string {
  if (fileNameProblem(text) === undefined) return text;
  let name = '';
  let bytes = 1;
  for (const character of text.slice(0, MAX_BYTES).replace(disallowed, '_')) {
    bytes += Buffer.byteLength(character);
    if (bytes > MAX_BYTES) break;
    name += character;
  }
  name = name.replace(/[. ]+$/, '_');
  return fileNameProblem(name) === undefined ? name : `_${name}`;
}

/** Schema of a name that becomes part of a path. */
export const fileNameSchema = z.string().superRefine((text, context) => {
  const problem = fileNameProblem(text);
  if (problem === undefined) return;
  const shown = text.length > 60 ? `${JSON.stringify(text.slice(0, 60))}…` : JSON.stringify(text);
  // Abort, because further issues with this name would only repeat this one.
  context.addIssue({
    code: 'custom',
    message: `${shown} is not a valid name: it ${problem}`,
    continue: false,
  });
});

/** Schema of names that map to distinct files, even on case-insensitive file systems. */
export const distinctFileNamesSchema = z.array(fileNameSchema).superRefine((names, context) => {
  const known = new Map<string, string>();
  for (const [index, name] of names.entries()) {
    const folded = name.normalize('NFKC').toLowerCase();
    const duplicate = known.get(folded);
    if (duplicate !== undefined) {
      const message = `${JSON.stringify(name)} and ${JSON.stringify(duplicate)} would map to the same file. Use names that differ in more than case`;
      context.addIssue({ code: 'custom', path: [index], message });
    }
    known.set(folded, name);
  }
});
