import type { Value } from '../history/event.js';
import { importHistory, type ImportOptions } from '../history/formats/import-history.js';
import type { Notations } from '../history/operation.js';
import { showAsWritten } from '../history/show-value.js';

/** Reads a history from anywhere. All that is shown from then on has keys and values as the file writes them. */
export async function readAsWritten(path: string, options: ImportOptions): ReturnType<typeof importHistory> {
  const read = await importHistory(path, options);
  showAsWritten(read.history.notations);
  return read;
}

/** Returns the value that a history has for one that a person typed as its file writes it, such as `:a`. */
export function typedValue(typed: Value | undefined, notations: Notations | undefined): Value | undefined {
  const found = [...(notations?.values ?? [])].find(([, written]) => written === typed);
  return found ? found[0] : typed;
}
