import type { NatsConnection } from '@nats-io/transport-node';
import type { OpenClient, Value } from 'splitbrain';
import { type Address, CONNECT_TIMEOUT_MS, Connection, refuse } from '../connection.js';
import { parseValue } from '../database.js';

/** The stream that backs the key-value bucket, and the prefix of its subjects. */
const STREAM = 'KV_objects';
const SUBJECT_PREFIX = '$KV.objects.';
const NOT_FOUND = 404;
/** Longer than the operation timeout, which the harness enforces. */
const REQUEST_OPTIONS = { timeout: 10_000 };
/** Without a leader, stream API requests get no response at all. */
const STREAM_API_OPTIONS = { timeout: 500 };

/** The fields of JetStream API responses that this client uses. */
interface ApiResponse {
  readonly error?: { readonly code: number; readonly description: string };
  readonly message: { readonly data: string };
  readonly cluster?: {
    readonly leader?: string;
    readonly replicas?: readonly { readonly current: boolean; readonly offline?: boolean }[];
  };
}

function throwIfError({ error }: ApiResponse): void {
  if (error) throw new Error(`${error.code}: ${error.description}`);
}

/** Creates a connection to one server. The driver does not fail over to other servers. */
export const connect = ({ host, port }: Address): Connection<NatsConnection> =>
  new Connection<NatsConnection>({
    async open(onLost) {
      const nats = await import('@nats-io/transport-node');
      const driver = await nats.connect({
        servers: `${host}:${port}`,
        timeout: CONNECT_TIMEOUT_MS,
        reconnect: false,
        ignoreClusterUpdates: true,
      });
      void driver.closed().then(onLost);
      return driver;
    },
    close: (driver) => driver.close(),
  });

/**
 * Creates the bucket unless it exists, and returns true if it has a leader and all replicas are current.
 * @param allowDirect true to let every replica serve reads (Direct Get)
 */
export async function isReplicated(
  driver: NatsConnection,
  replicas: number,
  allowDirect: boolean,
): Promise<boolean> {
  // The configuration that client libraries use for key-value buckets (ADR-8).
  const configuration = JSON.stringify({
    ...{ name: STREAM, subjects: [`${SUBJECT_PREFIX}>`], num_replicas: replicas, allow_direct: allowDirect },
    ...{ max_msgs_per_subject: 1, discard: 'new', rollup_hdrs: true, deny_delete: true },
  });
  const callApi = async (method: string, payload = ''): Promise<ApiResponse> =>
    (await driver.request(`$JS.API.STREAM.${method}.${STREAM}`, payload, STREAM_API_OPTIONS)).json();
  let info = await callApi('INFO');
  if (info.error?.code === NOT_FOUND) info = await callApi('CREATE', configuration);
  throwIfError(info);
  const { leader, replicas: followers = [] } = info.cluster ?? {};
  return (
    leader !== undefined &&
    followers.length === replicas - 1 &&
    followers.every(({ current, offline }) => current && offline !== true)
  );
}

/** Opens a NATS client, which talks only to its own node. */
export const openClient: OpenClient = (node) => {
  const connection = connect(node);
  const request = async (subject: string, payload = '') =>
    (await connection.open()).request(subject, payload, REQUEST_OPTIONS);

  async function getDirect(key: string): Promise<Value> {
    const response = await request(`$JS.API.DIRECT.GET.${STREAM}.${SUBJECT_PREFIX}${key}`);
    return response.headers?.code === NOT_FOUND ? null : response.json();
  }

  async function getFromLeader(key: string): Promise<Value> {
    const query = JSON.stringify({ last_by_subj: SUBJECT_PREFIX + key });
    const response = (await request(`$JS.API.STREAM.MSG.GET.${STREAM}`, query)).json<ApiResponse>();
    if (response.error?.code === NOT_FOUND) return null;
    throwIfError(response);
    return parseValue(Buffer.from(response.message.data, 'base64').toString());
  }

  return {
    read: node.options['reads'] === 'direct' ? getDirect : getFromLeader,
    async write(key, value) {
      const { RequestError } = await import('@nats-io/transport-node');
      const response = await request(SUBJECT_PREFIX + key, JSON.stringify(value)).catch(
        refuse('There is no leader', (error) => error instanceof RequestError && error.isNoResponders()),
      );
      // An error response is indeterminate: the leader may already have proposed the write.
      throwIfError(response.json());
    },
    close: () => connection.close(),
  };
};
