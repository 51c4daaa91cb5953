// Network faults inside a container: nftables counts and drops packets, and marks those that `late-packets.c` delays.
// `reset-connections.c` resets connections.
//
// Each lane (see ../../../network/packet-filter.ts) has a chain, whose rules change with its faults, and named counters,
// which outlive the rules. There is no connection tracking, so faults also affect established connections.

import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { isDeepStrictEqual, promisify } from 'node:util';
import { isSlowed, type LinkState, type Traffic } from '../../../network/link-state.js';
import type { PacketFilter } from '../../../network/packet-filter.js';
import { type LinkLatency, linkLatency } from '../../../real/latency.js';
import { connectionError } from '../../../real/probes.js';
import { type ImageTool, startImageTool } from './image-tool.js';
import { Nftables } from './nftables.js';

const CONNECT_TIMEOUT_MS = 1_000;
/** Docker's name server listens here, inside each container's network namespace. */
const DOCKER_DNS = '127.0.0.11';
const TABLE = 'inet splitbrain';
/** Each packet on a lossy link draws a number below this. */
const RESOLUTION = 1_000;
/** The latency of a clogged link, which is longer than any run. */
const CLOGGED: LinkLatency = { minMs: 1e9, maxMs: 1e9 };

const latencyOf = (state: LinkState): LinkLatency => (state.clogged ? CLOGGED : linkLatency(state));

/** Returns the nft statements that give a lane these faults. */
export function laneRules(lane: number, state: LinkState): string[] {
  const { partitions, loss } = state;
  // Even the smallest fraction drops some packets.
  const isLost =
    loss && `numgen random mod ${RESOLUTION} <= ${Math.max(1, Math.round(loss * RESOLUTION)) - 1}`;
  const rules = [
    `counter name sent${lane}`,
    partitions && `counter name dropped${lane} drop`,
    isLost && `${isLost} counter name dropped${lane} drop`,
    isSlowed(state) && `counter name delayed${lane}`,
    latencyOf(state).maxMs > 0 && `meta mark set ${lane + 1}`,
  ];
  return [
    `flush chain ${TABLE} lane${lane}`,
    ...rules.flatMap((rule) => (rule ? [`add rule ${TABLE} lane${lane} ${rule}`] : [])),
  ];
}

/** Returns the nft statements that create healthy lanes and block traffic to the outside, except responses to clients. */
function initialRules(peers: readonly string[], ports: readonly number[]): string[] {
  const [requests, responses] = [peers.length, peers.length + 1];
  const notPeers = `!= { ${peers.join(', ')} }`;
  const served = `{ ${[...new Set(ports)].join(', ')} }`;
  const inbound = `add rule ${TABLE} input iif != lo ip saddr ${notPeers}`;
  const outbound = `add rule ${TABLE} output oif != lo ip daddr ${notPeers}`;
  return [
    `add table ${TABLE}`,
    ...Array.from({ length: responses + 1 }, (_, lane) => [
      ...['sent', 'dropped', 'delayed'].map((counter) => `add counter ${TABLE} ${counter}${lane}`),
      `add chain ${TABLE} lane${lane}`,
      ...laneRules(lane, {}),
    ]).flat(),
    `add chain ${TABLE} input { type filter hook input priority -300; policy accept; }`,
    ...peers.map((peer, lane) => `add rule ${TABLE} input ip saddr ${peer} goto lane${lane}`),
    `${inbound} meta l4proto { tcp, udp } th dport ${served} goto lane${requests}`,
    `add chain ${TABLE} output { type filter hook output priority -300; policy accept; }`,
    `${outbound} tcp flags & (syn | ack) == syn drop`,
    `${outbound} udp sport != ${served} drop`,
    `${outbound} meta l4proto { tcp, udp } th sport ${served} goto lane${responses}`,
  ];
}

/** Hands marked packets to `late-packets`. This takes iptables, because nft cannot do it on every kernel. */
async function queueMarkedPackets(): Promise<void> {
  const rules = ['INPUT', 'OUTPUT'].map((chain) => `-A ${chain} -m mark ! --mark 0 -j NFQUEUE --queue-num 0`);
  const restored = promisify(execFile)('iptables-restore', ['--noflush']);
  restored.child.stdin?.on('error', () => {}).end(['*filter', ...rules, 'COMMIT', ''].join('\n'));
  await restored;
}

/** The packet filter of this network namespace. */
export class ContainerFilter implements PacketFilter {
  readonly #nftables = new Nftables(TABLE);
  #lanes: readonly LinkState[] = [];
  #peers: readonly string[] = [];
  #delayer: ImageTool | undefined;
  #resetter: ImageTool | undefined;
  /** The number of connections that were reset, by lane. */
  readonly #resets: number[] = [];

  async install(peers: readonly string[], ports: readonly number[]): Promise<void> {
    await this.#nftables.run(initialRules(peers, ports));
    this.#peers = peers;
    this.#lanes = Array.from({ length: peers.length + 2 }, () => ({}));
  }

  async setFaults(lanes: readonly LinkState[]): Promise<void> {
    const latencies = lanes.map(latencyOf);
    if (!isDeepStrictEqual(latencies, this.#lanes.map(latencyOf))) await this.#delay(latencies);
    // In one transaction, no packet sees an empty chain.
    await this.#nftables.run(lanes.flatMap((state, lane) => laneRules(lane, state)));
    this.#lanes = lanes;
  }

  async #delay(latencies: readonly LinkLatency[]): Promise<void> {
    if (!this.#delayer) {
      const failure = 'Cannot delay packets: the kernel lacks nfnetlink_queue (modprobe nfnetlink_queue).';
      [this.#delayer] = await Promise.all([
        startImageTool('late-packets', [String(latencies.length)], failure),
        queueMarkedPackets(),
      ]);
    }
    await this.#delayer(latencies.map(({ minMs, maxMs }) => `${minMs} ${maxMs}`).join(' '));
  }

  async reset(lanes: readonly number[]): Promise<void> {
    const failure =
      'Cannot reset connections: this needs the system call pidfd_getfd (Linux 5.6 and Docker 20.10).';
    this.#resetter ??= await startImageTool('reset-connections', this.#peers, failure);
    for (const lane of lanes)
      this.#resets[lane] = (this.#resets[lane] ?? 0) + Number(await this.#resetter(String(lane)));
  }

  async counters(): Promise<readonly Traffic[]> {
    const packets = await this.#nftables.run();
    return this.#lanes.map((_, lane) => {
      const read = (counter: string): number => packets.get(`${counter}${lane}`) as number;
      return {
        sent: read('sent'),
        dropped: read('dropped'),
        delayed: read('delayed'),
        resets: this.#resets[lane] ?? 0,
      };
    });
  }

  async listeners(): Promise<readonly string[]> {
    const tables = ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'utf8').catch(() => ''));
    const listening = (await Promise.all(tables)).join('').matchAll(/^ *\d+: (\w+):(\w+) \S+ 0A /gm);
    const addresses = [...listening].map(([, host = '', port = '']) => {
      const ipv4 = Buffer.from(host.slice(-8), 'hex').reverse().join('.');
      return `${host.length > 8 && ipv4 === '0.0.0.1' ? '[::1]' : ipv4}:${parseInt(port, 16)}`;
    });
    return addresses.filter((address) => !address.startsWith(`${DOCKER_DNS}:`));
  }

  async isListening(host: string, ports: readonly number[]): Promise<boolean> {
    const errors = await Promise.all(
      ports.map((port) => connectionError({ host, port }, CONNECT_TIMEOUT_MS)),
    );
    return errors.every((error) => error === undefined);
  }
}
