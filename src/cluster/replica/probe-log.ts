/**
 * Counts how often probes are marked in one life of a replica, in its log, which survives kill -9. Only the first,
 * second, fourth, eighth … time is logged, so that frequent probes do not fill the log.
 * @returns the replica's `Host.probe`
 */
export function probeLog(log: (text: string) => void): (name: string) => void {
  const counts = new Map<string, number>();
  return (name) => {
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    if (Number.isInteger(Math.log2(count))) log(`probe ${count}: ${name}`);
  };
}

/** Returns the minimum number of times that each probe was marked, from the logs of all lives of all nodes. */
export function countProbes(logs: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const log of logs) {
    for (const [, count, name = ''] of log.matchAll(/^[\d.]+ probe (\d+): (.+)$/gm)) {
      // Each line stands for all marks since the line before.
      counts[name] = (counts[name] ?? 0) + Math.ceil(Number(count) / 2);
    }
  }
  return counts;
}
