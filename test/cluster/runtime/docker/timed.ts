/** Runs `action`, prints how long it took, and returns the milliseconds. */
export async function timed(what: string, action: () => unknown): Promise<number> {
  const startedAt = performance.now();
  await action();
  const ms = performance.now() - startedAt;
  console.log(`${what}: ${ms.toFixed(1)} ms`);
  return ms;
}
