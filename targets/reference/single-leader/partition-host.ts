import type { Body, Disk, Host, Metrics } from 'splitbrain/replica';

/**
 * Returns the host of one partition's replica. The replica has its own files, its messages name the partition, and it
 * sees the nodes in an order of its own, so that each partition gets another first leader.
 */
export function partitionHost(host: Host, partition: number): Host {
  const first = partition % host.nodes.length;
  return {
    id: host.id,
    nodes: [...host.nodes.slice(first), ...host.nodes.slice(0, first)],
    clock: host.clock,
    disk: partitionDisk(host.disk, `partition-${partition}-`),
    after: (delayMs, action) => host.after(delayMs, action),
    send: (to, body) => host.send(to, { ...body, partition } satisfies Body),
    random: () => host.random(),
    log: (text) => host.log(`partition ${partition}: ${text}`),
    record: (arrival) => host.record?.(arrival),
    probe: (name) => host.probe?.(name),
    metrics: (metrics) => host.metrics?.(ofPartition(partition, metrics)),
  };
}

/** Prefixes metrics with the partition, because they describe only this part of the node: `p0.position`. */
const ofPartition = (partition: number, metrics: Metrics): Metrics =>
  Object.fromEntries(Object.entries(metrics).map(([name, figure]) => [`p${partition}.${name}`, figure]));

function partitionDisk(disk: Disk, prefix: string): Disk {
  return {
    read: (file) => disk.read(prefix + file),
    append: (file, text) => disk.append(prefix + file, text),
    truncate: (file, length) => disk.truncate(prefix + file, length),
    sync: (file, done, failed) => disk.sync(prefix + file, done, failed),
    ...(disk.appendLine && { appendLine: (file, line) => disk.appendLine?.(prefix + file, line) }),
    ...(disk.lines && { lines: (file) => disk.lines?.(prefix + file) }),
  };
}
