import { z } from 'zod';

/** Maximum length of a name in bytes. File systems allow 255, and a time, a number or `.json` may be added. */
const MAX_BYTES = 100;

/** Letters and digits of any script, and signs that neither a file system nor a shell reads as anything else. */
const allowed = String.raw`\p{L}\p{M}\p{N}_.+@=, -`;
const plain = new RegExp(`^[\\p{L}\\p{N}_][${allowed}]*(?<![. ])$`, 'u');
const foreign = new RegExp(`[^${allowed}]|\\p{DI}`, 'gu');

/** Names that Windows gives to devices, with any ending. */
const device = /^(con|prn|aux|nul|conin\$|conout\$|com[\d¹²³]|lpt[\d¹²³]) *(\.|$)/i;

/**
 * Returns the reason why a text cannot be the name of a file on every system, as the end of a sentence that begins with the
 * name; undefined if it can.
 */
export function whyNoFileName(text: string): string | undefined {
  if (text === '') return 'is empty';
  if (Buffer.byteLength(text) > MAX_BYTES) return `is longer than ${MAX_BYTES} bytes`;
  if (device.test(text)) return 'is the name of a device on Windows';
  if (plain.test(text) && text.search(foreign) === -1) return undefined;
  return 'must begin with a letter, a digit or "_", go on with these, spaces and any of "-.+@=,", and not end with a dot or a space';
}

/**
 * Converts a text from outside, such as a node's name or a seed, to a file name. Such texts become part of a path only through
 * this function.
 * @returns the text itself if it can be a file name, otherwise a similar one; never a way out of a folder
 */
export function fileNameFor(text: string): string {
  if (whyNoFileName(text) === undefined) return text;
  let name = '';
  let bytes = 1;
  // Only the beginning of a long text is used.
  for (const character of text.slice(0, MAX_BYTES).replace(foreign, '_')) {
    bytes += Buffer.byteLength(character);
    if (bytes > MAX_BYTES) break;
    name += character;
  }
  name = name.replace(/[. ]+$/, '_');
  return whyNoFileName(name) === undefined ? name : `_${name}`;
}

/** Schema of a name that becomes part of a path. It refuses texts that cannot be file names. */
export const fileNameSchema = z.string().superRefine((text, context) => {
  const why = whyNoFileName(text);
  if (why === undefined) return;
  const shown = text.length > 60 ? `${JSON.stringify(text.slice(0, 60))}…` : JSON.stringify(text);
  // Messages about the rest of the name would only repeat the first.
  context.addIssue({ code: 'custom', message: `${shown} cannot be a name: it ${why}`, continue: false });
});

/** Schema of names that need different files, even on file systems that treat `n1` and `N1` as equal. */
export const differentFileNamesSchema = z.array(fileNameSchema).superRefine((names, context) => {
  const known = new Map<string, string>();
  for (const [index, name] of names.entries()) {
    const folded = name.normalize('NFKC').toLowerCase();
    const twin = known.get(folded);
    if (twin !== undefined) {
      const message = `${JSON.stringify(name)} and ${JSON.stringify(twin)} would share a file: give them names that differ in more than capitals`;
      context.addIssue({ code: 'custom', path: [index], message });
    }
    known.set(folded, name);
  }
});
