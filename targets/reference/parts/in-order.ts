/** Returns values in a fixed order, each once: numbers by size, others by their text. */
export function inOrder(elements: readonly unknown[]): readonly unknown[] {
  const name = (element: unknown): string =>
    typeof element === 'string' ? element : JSON.stringify(element);
  return [...new Set(elements)].sort((a, b) =>
    typeof a === 'number' && typeof b === 'number' ? a - b : name(a) < name(b) ? -1 : 1,
  );
}
