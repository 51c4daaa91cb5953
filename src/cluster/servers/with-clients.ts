import type { OpenClient } from '../../api/client-functions.js';
import type { Cluster } from '../../api/cluster.js';
import type { NodeAddress } from '../../api/server.js';
import type { Value } from '../../history/event.js';
import { logFileOf } from '../log-file.js';
import { logTail } from '../log-tail.js';
import { ReplicaStartError } from '../processes/replica-process.js';
import type { RealTime } from '../real-time.js';
import type { Addresses } from '../relay/relay-network.js';
import { whyNoConnection } from '../tcp/connection.js';
import { measureRoundTrip } from '../tcp/measure-round-trip.js';
import { addressOf } from './node-address.js';
import { type Operated, operatorOf } from './operator.js';
import { ServerClients } from './server-clients.js';
import { type Joining, untilJoined } from './until-joined.js';

/** A cluster of servers, and the functions by which clients call them. */
export interface Served {
  readonly cluster: Omit<Cluster, 'request' | 'roundTripMs'>;
  readonly time: RealTime;
  /** Returns the addresses at which clients reach a node. */
  readonly addresses: (node: string) => Addresses;
  /** Returns the time since which a node has had no process; see `ServerProcess`. */
  readonly goneSince: (node: string) => number | undefined;
  readonly joining: Joining & Omit<Operated, 'faults' | 'signal'>;
  /** Folder of the run. */
  readonly dir: string;
  readonly client: OpenClient;
  readonly options: Readonly<Record<string, Value>>;
}

/** Creates a cluster whose clients call the servers through the target's own functions. */
export function withClients(served: Served): Cluster {
  const { cluster, time, addresses, goneSince, joining, dir, client, options } = served;
  const stopped = new AbortController();
  const operator = operatorOf({ ...joining, faults: cluster.faults, signal: stopped.signal });
  const present = (): Joining => ({
    ...joining,
    nodes: joining.nodes.filter((node) => !operator.hasTaken(node)),
  });
  const regions = (): readonly NodeAddress[] => cluster.nodes.map((id) => addressOf(id, addresses(id)));
  const clients = new ServerClients({
    open: client,
    time,
    goneSince,
    placeOf(node, process) {
      const all = regions();
      const { id, ...own } = all.find((one) => one.id === node) as NodeAddress;
      return { ...own, url: `http://${own.address}`, node: id, nodes: all, process, options };
    },
  });
  return {
    ...cluster,
    faults: operator.faults,
    onCrash: (listener) =>
      cluster.onCrash((node, why) => {
        if (!operator.hasTaken(node)) listener(node, why);
      }),
    async start(signal) {
      await cluster.start(signal);
      const over = signal ? AbortSignal.any([signal, stopped.signal]) : stopped.signal;
      const [late] = await untilJoined(joining, over);
      if (!late) return;
      const log = logTail(logFileOf(dir, late.node));
      await cluster.stop();
      throw new ReplicaStartError(`Node ${late.node} ${late.reason}.\n${log}`, undefined);
    },
    ...(joining.definition.joined && { untilJoined: () => untilJoined(present(), stopped.signal) }),
    roundTripMs: () => measureRoundTrip(regions(), whyNoConnection),
    request: (_, node, body, timeoutMs, done) => clients.request(node, body, timeoutMs, done),
    stop() {
      stopped.abort(new Error('The cluster was stopped.'));
      clients.close();
      return cluster.stop();
    },
  };
}
