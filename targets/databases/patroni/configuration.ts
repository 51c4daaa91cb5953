import type { ServerContext } from 'splitbrain';
import type { PatroniOptions } from './options.js';

/** Settings that all nodes share, and that Patroni keeps in etcd. */
const shared = ({ replication }: PatroniOptions) => ({
  // Patroni allows no shorter ttl: a leader that is gone is replaced after 20 seconds.
  ...{ ttl: 20, loop_wait: 1, retry_timeout: 5 },
  synchronous_mode: replication !== 'asynchronous',
  synchronous_mode_strict: replication === 'strict',
  postgresql: {
    parameters: {
      ...{ shared_buffers: '32MB', max_connections: 300, deadlock_timeout: '100ms' },
      ...{ wal_keep_size: '1GB', wal_retrieve_retry_interval: '500ms' },
      // Nodes notice that they were cut off from each other, and also that a client has given up.
      ...{ wal_receiver_timeout: '3s', wal_sender_timeout: '3s', client_connection_check_interval: '500ms' },
      ...{ recovery_init_sync_method: 'syncfs', log_min_error_statement: 'panic' },
    },
  },
});

/** Returns the configuration with which Patroni runs a node. The first node is the leader in the beginning. */
export function configurationOf({ id, host, ports, dir, nodes, options }: ServerContext) {
  const at = (port: string): string => `${host}:${ports[port]}`;
  const copy = { command: `cp -a /opt/empty ${dir}/postgres`, no_params: true };
  return {
    ...{ scope: 'main', name: id },
    log: { deduplicate_heartbeat_logs: true },
    restapi: { listen: at('patroni'), connect_address: at('patroni') },
    // Each speaks only to the member of etcd on its own node.
    etcd3: { host: at('etcd'), use_proxies: true },
    // A node without this section waits until there is a leader.
    ...(id === nodes[0]?.id && {
      bootstrap: { dcs: shared(options as PatroniOptions), method: 'copy', copy },
    }),
    postgresql: {
      ...{ listen: at('postgres'), connect_address: at('postgres') },
      data_dir: `${dir}/postgres`,
      authentication: { superuser: { username: 'postgres' }, replication: { username: 'postgres' } },
      // All nodes begin with the same database, so a standby needs only what was logged since. What an old leader has that the
      // new one has not is forgotten in the same way, because pg_rewind syncs a thousand files one by one.
      ...{ create_replica_methods: ['copy'], copy, remove_data_directory_on_diverged_timelines: true },
    },
  };
}
