import { showText } from '../history/show-value.js';

/** Turns a name with hyphens into the beginning of a sentence: `Seat sold twice`. */
export function nameInWords(name: string): string {
  const words = showText(name, 60).replace(/-/g, ' ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}
