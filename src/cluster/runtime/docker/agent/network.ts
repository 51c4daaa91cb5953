// Network faults inside a container: nftables drops packets, and NFQUEUE hands them to `late-packets.c` to be delayed.

import { spawnSync } from 'node:child_process';
import type { Delays, Drops, PacketFilter } from '../../../network/packet-filter.js';
import { connectionError } from '../../../real/probes.js';
import { type ImageTool, startImageTool } from './image-tool.js';

const CONNECT_TIMEOUT_MS = 1_000;
const TABLE = 'inet splitbrain';
/** Each packet on a lossy link draws a number below this. */
const RESOLUTION = 1_000;

/** Returns the highest number with which a packet is dropped. Even the smallest fraction drops some. */
const lossThreshold = (fraction: number): number => Math.max(1, Math.round(fraction * RESOLUTION)) - 1;

/**
 * Returns the nft script that replaces the drop rules in one transaction. A node filters its incoming packets, so each
 * direction of a link can be blocked separately. There is no connection tracking, so established connections are affected.
 */
export function dropRules({ sources, lossy, clients }: Drops): string {
  const notPeers = clients && `!= { ${clients.peers.join(', ')} }`;
  const ports = clients && `{ ${clients.ports.join(', ')} }`;
  return [
    `add table ${TABLE}`,
    `add set ${TABLE} cut { type ipv4_addr; }`,
    `add chain ${TABLE} input { type filter hook input priority -300; policy accept; }`,
    `add chain ${TABLE} output { type filter hook output priority -300; policy accept; }`,
    `flush chain ${TABLE} input`,
    `flush chain ${TABLE} output`,
    `add rule ${TABLE} input ip saddr @cut drop`,
    ...lossy.map(
      ([source, fraction]) =>
        `add rule ${TABLE} input ip saddr ${source} numgen random mod ${RESOLUTION} <= ${lossThreshold(fraction)} drop`,
    ),
    ...(clients?.requests ? [`add rule ${TABLE} input tcp dport ${ports} ip saddr ${notPeers} drop`] : []),
    ...(clients?.responses ? [`add rule ${TABLE} output tcp sport ${ports} ip daddr ${notPeers} drop`] : []),
    `flush set ${TABLE} cut`,
    ...(sources.length > 0 ? [`add element ${TABLE} cut { ${sources.join(', ')} }`] : []),
    '',
  ].join('\n');
}

/** Returns the iptables-restore script that queues the packets from these sources, if anything reads the queue. */
export function queueRules(sources: readonly string[]): string {
  const rules = sources.map((source) => `-A INPUT -s ${source} -j NFQUEUE --queue-num 0 --queue-bypass`);
  return ['*filter', '-F INPUT', ...rules, 'COMMIT', ''].join('\n');
}

function loadRules(program: string, args: readonly string[], input: string): void {
  const { status, stderr, error } = spawnSync(program, args, { input, encoding: 'utf8' });
  if (error) throw new Error(`${program} cannot be run: ${error.message}`);
  if (status !== 0) throw new Error(`${program} rejected the rules: ${stderr.trim()}`);
}

/** Returns the nft script that blocks connections and datagrams to the outside. Responses to clients still pass. */
export function confinementRules(peers: readonly string[], ports: readonly number[]): string {
  const outbound = `add rule ${TABLE} egress oif != lo ip daddr != { ${peers.join(', ')} }`;
  return [
    `add table ${TABLE}`,
    `add chain ${TABLE} egress { type filter hook output priority 0; policy accept; }`,
    `${outbound} tcp flags & (syn | ack) == syn drop`,
    `${outbound} udp sport != { ${ports.join(', ')} } drop`,
    '',
  ].join('\n');
}

/** The packet filter of this network namespace. */
export class ContainerFilter implements PacketFilter {
  #delayer: ImageTool | undefined;

  confine(peers: readonly string[], ports: readonly number[]): Promise<void> {
    return Promise.resolve(loadRules('nft', ['-f', '-'], confinementRules(peers, ports)));
  }

  setDrops(drops: Drops): Promise<void> {
    return Promise.resolve(loadRules('nft', ['-f', '-'], dropRules(drops)));
  }

  async setDelays(delays: Delays): Promise<void> {
    const failure = 'Cannot delay packets: the kernel lacks nfnetlink_queue (modprobe nfnetlink_queue).';
    this.#delayer ??= await startImageTool('late-packets', [], failure);
    await this.#delayer(delays.map(([source, { minMs, maxMs }]) => `${source} ${minMs} ${maxMs}`).join(' '));
    loadRules('iptables-restore', ['--noflush'], queueRules(delays.map(([source]) => source)));
  }

  async isListening(host: string, ports: readonly number[]): Promise<boolean> {
    const errors = await Promise.all(
      ports.map((port) => connectionError({ host, port }, CONNECT_TIMEOUT_MS)),
    );
    return errors.every((error) => error === undefined);
  }
}
