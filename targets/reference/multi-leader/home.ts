/** Returns the leaders that may take the writes of a key, its home first. */
export function homesOf(key: string, nodes: readonly string[]): readonly string[] {
  let sum = 0;
  for (let i = 0; i < key.length; i++) sum += key.charCodeAt(i);
  const home = sum % nodes.length;
  return [...nodes.slice(home), ...nodes.slice(0, home)];
}
